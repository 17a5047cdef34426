package dev.cairn.store.peer;

/// Tracks a replica's safe ts for stale reads: the latest resolved ts from the leader whose log
/// index is applied here.
///
/// While one resolved ts waits for its index, newer ones are ignored; otherwise a replica that
/// always lags slightly would never advance. The safe ts belongs to one epoch version, so after a
/// split or a merge it is unknown until the next update.
///
/// Thread-safe.
final class Past {
  private long version;
  private long known;
  private long awaited;
  private long awaitedIndex;

  /// Records a resolved ts that holds for that epoch version once `index` is applied.
  synchronized void learn(long ofVersion, long index, long timestamp, long applied) {
    if (version != ofVersion) {
      version = ofVersion;
      known = 0;
      awaited = 0;
    }
    settle(applied);
    if (awaited == 0) {
      awaited = timestamp;
      awaitedIndex = index;
      settle(applied);
    }
  }

  /// The safe ts at that epoch version and applied index, or 0 if it is unknown.
  synchronized long upTo(long ofVersion, long applied) {
    if (version != ofVersion) {
      return 0;
    }
    settle(applied);
    return known;
  }

  private void settle(long applied) {
    if (awaited != 0 && awaitedIndex <= applied) {
      known = Long.compareUnsigned(awaited, known) > 0 ? awaited : known;
      awaited = 0;
    }
  }
}
