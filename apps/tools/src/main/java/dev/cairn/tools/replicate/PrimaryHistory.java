package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.net.placement.BreakClient;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells from the primary's PD whether a standby can go on from its checkpoint. Thread-safe.
record PrimaryHistory(CairnClient primary, BreakClient breaks) {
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

  private Stream<HistoryBreak> missed(long timestamp, KeyRange keys) {
    return PdDenials.orElse(breaks.after(timestamp), List.of()).stream()
        .filter(one -> !one.cause().startsHistory() && one.range().overlaps(keys))
        .filter(one -> one.isMissedFrom(timestamp));
  }
}
