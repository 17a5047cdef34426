package dev.cairn.pd.revisions;

import java.util.Comparator;

/// The position of a change in the history.
///
/// @param revision the main revision
/// @param place the sub revision: the change's index within the main revision, from 0
record Spot(long revision, int place) implements Comparable<Spot> {
  private static final Comparator<Spot> ORDER =
      Comparator.comparingLong(Spot::revision).thenComparingInt(Spot::place);

  @Override
  public int compareTo(Spot other) {
    return ORDER.compare(this, other);
  }
}
