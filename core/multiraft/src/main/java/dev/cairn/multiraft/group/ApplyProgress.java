package dev.cairn.multiraft.group;

/// A group's applied and commit indexes, shared between its poller and its apply worker. The worker
/// wakes the poller only if something waits for the applied index.
final class ApplyProgress {
  private final Runnable wakePoller;
  private volatile long applied;
  private volatile long commit;
  private volatile boolean notifyOnApply;

  /// The applied index that the poller has acted on. Thread: the poller.
  private long observed;

  ApplyProgress(long applied, Runnable wakePoller) {
    this.applied = applied;
    this.observed = applied;
    this.wakePoller = wakePoller;
  }

  long applied() {
    return applied;
  }

  long committed() {
    return Math.max(commit, applied);
  }

  void setCommit(long index) {
    commit = index;
  }

  /// For a caller that wakes the poller itself.
  void advance(long index) {
    applied = index;
  }

  void advanceAndNotify(long index) {
    applied = index;
    if (notifyOnApply) {
      wakePoller.run();
    }
  }

  /// Whether something waits for the applied index.
  boolean isWatched() {
    return notifyOnApply;
  }

  void notifyOnNextApply() {
    notifyOnApply = true;
  }

  /// Like [#notifyOnNextApply], but also covers an advance that the poller has not observed yet.
  void watch() {
    notifyOnApply = true;
    if (applied > observed) {
      wakePoller.run();
    }
  }

  /// Returns the applied index if it has advanced since the last call, otherwise 0.
  long observe() {
    long index = applied;
    if (index <= observed) {
      return 0;
    }
    observed = index;
    notifyOnApply = false;
    return index;
  }

  void observeSnapshot(long index) {
    observed = index;
  }
}
