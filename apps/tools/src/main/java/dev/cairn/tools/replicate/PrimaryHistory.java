package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.feed.FeedReader;
import dev.cairn.rpc.placement.BreakClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Tells from the primary's PD whether a standby can go on from its checkpoint. Thread-safe.
record PrimaryHistory(CairnClient primary, BreakClient breaks) {
  private static final Duration POLL = Duration.ofMillis(50);

  /// Throws [RejectedException] if the standby follows another primary.
  void requireFollower(ReplicationState state) {
    var actual = Standby.identity(primary);
    if (!state.primary().equals(actual)) {
      throw followsAnother(state.primary(), actual);
    }
  }

  static RejectedException followsAnother(String followed, String actual) {
    return new RejectedException(
        "the standby follows cluster " + followed + ", but --from is " + actual, null);
  }

  /// Why the primary cannot supply the changes after a checkpoint, if its timestamps or GC show it.
  Optional<String> findGap(ReplicationState state) {
    var txn = primary.txn();
    long now = txn.timestamp();
    if (now < state.checkpoint()) {
      return Optional.of("the primary's timestamps have gone back to " + now);
    }
    var context = txn.context();
    long safePoint = context.cluster().safePoint(context.timeout()).orElseThrow();
    return safePoint > state.checkpoint()
        ? Optional.of("the primary's GC has passed it, to " + safePoint)
        : Optional.empty();
  }

  /// A caller without the right to list the breaks learns of them from the watch.
  Optional<String> findBreak(ReplicationState state) {
    return missed(state.checkpoint(), primary.txn().context().codec().storedRange())
        .map(HistoryBreak::describe)
        .findFirst();
  }

  /// Whether the primary may have lost some of these keys after `timestamp`.
  Optional<String> findLoss(long timestamp, KeyRange keys) {
    return missed(timestamp, keys)
        .filter(one -> one.cause() == HistoryBreak.Cause.UNSAFE_RECOVERY)
        .map(HistoryBreak::describe)
        .findFirst();
  }

  /// The first commit after `timestamp`. Reads up to now; the watch also fails at a break in
  /// history.
  OptionalLong findCommitAfter(long timestamp) {
    long now = primary.txn().timestamp();
    var options = WatchOptions.from(timestamp, Standby.identity(primary)).withLargeCommitsInParts();
    try (var watch = primary.watch(Range.all(), options)) {
      var context = primary.txn().context();
      var deadline = context.router().deadlineIn(context.timeout());
      while (watch.checkpoint().orElseThrow() < now) {
        var obstacle = watch.obstacle().orElse("it has not advanced");
        if (obstacle.startsWith(FeedReader.SCANNING)) {
          // The time for the scan grows with the data.
          deadline = context.router().deadlineIn(context.timeout());
        } else if (deadline.expired()) {
          throw new UnavailableException(
              "cannot watch the primary's latest commits within --timeout: " + obstacle, null);
        }
        var set = watch.poll(POLL);
        if (set.isPresent() && !isOnlyProgress(set.get())) {
          return OptionalLong.of(set.get().timestamp());
        }
      }
    }
    return OptionalLong.empty();
  }

  /// A primary that is itself a standby keeps writing its progress.
  private static boolean isOnlyProgress(ChangeSet set) {
    return set.changes().stream()
        .allMatch(change ->
            Key.of(change.key()).equals(Standby.STATE_KEY)
                && ReplicationState.userValueOf(change.value()) == null);
  }

  private Stream<HistoryBreak> missed(long timestamp, KeyRange keys) {
    return PdDenials.orElse(breaks.after(timestamp), List.of()).stream()
        .filter(one -> !one.cause().startsHistory() && one.range().overlaps(keys))
        .filter(one -> one.isMissedFrom(timestamp));
  }
}
