package dev.cairn.store.peer;

/// Up to which timestamp a replica has all that will ever be committed, as the leader's store has
/// told.
///
/// Each word of the leader's holds once so much is applied here. While one waits for that, newer
/// ones are not listened to: else a replica that is always a little behind would never get there.
/// It holds for one shape of the Region: after a split or a merge nothing is known until there is
/// news.
///
/// Thread-safe.
final class Past {
  private long version;
  private long known;
  private long awaited;
  private long awaitedIndex;

  /// From `index` on, a Region of that version is complete up to `timestamp`.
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

  /// What is known of a Region of that version which has applied so much; 0 for nothing.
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
