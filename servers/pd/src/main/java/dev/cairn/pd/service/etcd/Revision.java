package dev.cairn.pd.service.etcd;

import java.util.Comparator;

/// The position of a change in the history.
///
/// @param main the main revision
/// @param sub the sub revision: the change's index within the main revision, from 0
record Revision(long main, int sub) implements Comparable<Revision> {
  private static final Comparator<Revision> ORDER =
      Comparator.comparingLong(Revision::main).thenComparingInt(Revision::sub);

  @Override
  public int compareTo(Revision other) {
    return ORDER.compare(this, other);
  }
}
