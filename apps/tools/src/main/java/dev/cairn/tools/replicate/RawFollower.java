package dev.cairn.tools.replicate;

import dev.cairn.client.Range;
import dev.cairn.client.RawChangeSet;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.tools.io.ErrorLine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keeps the raw keys of one keyspace equal to the primary's. Raw keys have no history, so each run
/// begins with an image of all of them.
final class RawFollower {
  private static final Duration IDLE_POLL = Duration.ofMillis(500);
  private static final Duration BUSY_POLL = Duration.ofMillis(5);

  private final Replication replication;
  private final String keyspace;
  private final ReplicationState start;
  private final RawKeys standby;
  private final RawApplier applier;
  private volatile String obstacle = "";

  /// Why the primary sends no raw keys; empty if it does.
  private volatile String refusal = "";

  RawFollower(
      Replication replication,
      String keyspace,
      long token,
      ReplicationState start,
      MemoryShare memory) {
    this.replication = replication;
    this.keyspace = keyspace;
    this.start = start;
    this.standby = new RawKeys(replication.standby(), keyspace, token);
    this.applier = new RawApplier(standby, memory.batchBytes(), this::requireNoLoss);
  }

  /// Any thread, like the other getters.
  Coverage coverage() {
    var followed = Coverage.followedUpTo(checkpoint());
    if (!standby.receiptRefusal().isEmpty()) {
      followed =
          followed.omitting(
              List.of(
                  "request ids of function calls are not copied; upgrade the standby, and start the replicator again: "
                      + standby.receiptRefusal()));
    }
    return refusal.isEmpty()
        ? followed
        : followed.unfollowed().withCaveats(List.of("raw keys are not copied: " + refusal));
  }

  private long checkpoint() {
    return Math.max(start.coverage().rawCheckpoint(), applier.checkpoint());
  }

  String obstacle() {
    return obstacle;
  }

  long writtenKeys() {
    return applier.writtenKeys();
  }

  /// Returns only if the primary refuses the watch. After any failure, a request may still be on
  /// its way to the standby, so the next run needs another token.
  void run() {
    var options = RawWatchOptions.fromNow().withSnapshotAndReceipts(applier::addReceipt);
    try (applier;
        var watch =
            replication.retry(
                () -> replication.primaryClient(keyspace).watchRaw(Range.all(), options))) {
      while (refusal.isEmpty()) {
        poll(watch).ifPresent(applier::add);
        obstacle = refusal.isEmpty() ? watch.obstacle().orElse("") : "";
        if (!applier.isBusy()) {
          applier.flush();
        }
      }
    }
  }

  private Optional<RawChangeSet> poll(RawWatch watch) {
    try {
      return watch.poll(applier.isBusy() ? BUSY_POLL : IDLE_POLL);
    } catch (RejectedException e) {
      if (e.getCause() instanceof FeedGapException) {
        throw e;
      }

      refusal = ErrorLine.of(e);
      return Optional.empty();
    }
  }

  /// An image of a primary that has lost data must not erase the only copy.
  private void requireNoLoss() {
    var keys = new RawKeys(replication.primary(), replication.source(keyspace), 0).storedRange();
    long since = checkpoint() == 0 ? start.checkpoint() : checkpoint();
    var loss = replication.retry(() -> replication.history(keyspace).findLoss(since, keys));
    if (loss.isPresent()) {
      throw FeedGapException.rejection(loss.get());
    }
  }
}
