package dev.cairn.tools.undo;

import dev.cairn.tools.undo.DifferenceWriter.Outcome;

/// How many keys an undo would write, or has written. Not thread-safe.
public final class KeyCounts {
  private long restored;
  private long changed;
  private long deleted;
  private long alreadyWanted;
  private long kept;

  void add(Difference difference, Outcome outcome) {
    switch (outcome) {
      case WRITTEN -> addWritten(difference.kind());
      case ALREADY_WANTED -> alreadyWanted++;
      case KEPT -> kept++;
    }
  }

  private void addWritten(Difference.Kind kind) {
    switch (kind) {
      case RESTORE -> restored++;
      case CHANGE -> changed++;
      case DELETE -> deleted++;
    }
  }

  public long restored() {
    return restored;
  }

  public long changed() {
    return changed;
  }

  public long deleted() {
    return deleted;
  }

  /// See [Outcome#ALREADY_WANTED].
  public long alreadyWanted() {
    return alreadyWanted;
  }

  /// See [Outcome#KEPT].
  public long kept() {
    return kept;
  }

  /// The number of differences.
  public long total() {
    return restored + changed + deleted + alreadyWanted + kept;
  }
}
