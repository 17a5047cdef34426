package dev.cairn.store.peer;

/// Tracks a replica's safe ts for stale reads: the latest resolved ts from the leader whose log
/// index is applied here.
///
/// While one resolved ts waits for its index, newer ones are ignored; otherwise a replica that
/// always lags slightly would never advance. The safe ts belongs to one epoch version, so after a
/// split or a merge it is unknown until the next update.
///
/// Thread-safe.
final class RegionReadProgress {
  private long version;
  private long safeTs;
  private long pendingTs;
  private long pendingIndex;

  /// Records a resolved ts that holds for that epoch version once `index` is applied.
  synchronized void update(long epochVersion, long index, long resolvedTs, long applied) {
    if (version != epochVersion) {
      version = epochVersion;
      safeTs = 0;
      pendingTs = 0;
    }
    advance(applied);
    if (pendingTs == 0) {
      pendingTs = resolvedTs;
      pendingIndex = index;
      advance(applied);
    }
  }

  /// The safe ts at that epoch version and applied index, or 0 if it is unknown.
  synchronized long safeTs(long epochVersion, long applied) {
    if (version != epochVersion) {
      return 0;
    }
    advance(applied);
    return safeTs;
  }

  private void advance(long applied) {
    if (pendingTs != 0 && pendingIndex <= applied) {
      safeTs = Long.compareUnsigned(pendingTs, safeTs) > 0 ? pendingTs : safeTs;
      pendingTs = 0;
    }
  }
}
