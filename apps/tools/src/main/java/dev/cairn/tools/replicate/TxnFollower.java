package dev.cairn.tools.replicate;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.tools.io.ErrorLine;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies the transactional keys of one keyspace, and then their changes. It reads the next batch
/// while a second thread writes the last one, whose Regions are written in parallel.
final class TxnFollower {
  private static final long REPORT_NANOS = 5_000_000_000L;

  private final Replication replication;
  private final String keyspace;
  private final Standby standby;
  private final MemoryShare memory;
  private final Owner owner;
  private final PrimaryHistory history;
  private final GcHold gc;
  private long reportDueNanos = System.nanoTime();
  private boolean wasCopying;
  private volatile @Nullable ReplicationState latest;

  /// What runs beside the follower. Called on both of its threads.
  interface Owner {
    /// Stored with each batch.
    Coverage coverage();

    /// Why the raw keys do not advance; empty if they do.
    String rawObstacle();

    /// Throws if the copy of the raw keys has failed.
    void checkRawKeys();

    /// Whether a cut-over waits for the next checkpoint.
    boolean isAwaited();

    /// Whether to end after the write in progress.
    boolean isStopping();

    /// Asks PD whether this command may still write.
    boolean hasClaim();
  }

  TxnFollower(
      Replication replication, String keyspace, Standby standby, MemoryShare memory, Owner owner) {
    this.replication = replication;
    this.keyspace = keyspace;
    this.standby = standby;
    this.memory = memory;
    this.owner = owner;
    this.history = replication.history(keyspace);
    this.gc = replication.gcHold(keyspace);
  }

  /// The last state that it has read or written.
  @Nullable ReplicationState latest() {
    return latest;
  }

  /// Holds the primary's GC. Throws [RejectedException] if the standby cannot resume.
  void prepare(ReplicationState state) {
    gc.renew(check(state), replication.gcTtl());
  }

  /// Returns when the owner stops it, or the standby has no progress any more.
  void run() {
    boolean isDone = false;
    while (!isDone && !owner.isStopping()) {
      isDone =
          replication.retry(() -> {
            var state = standby.find();
            state.ifPresent(found -> {
              latest = found;
              follow(check(found));
            });
            return state.isEmpty();
          });
    }
  }

  /// Throws [RejectedException] if it could not resume, and records a gap in the standby.
  private ReplicationState check(ReplicationState state) {
    history.requireFollower(state);
    if (state.gap() != null) {
      throw state.cannotResume();
    }
    history.findGap(state).ifPresent(gap -> failUnlessMoved(state, gap));
    return state;
  }

  /// Stores a gap and throws, unless another replicator has moved the checkpoint.
  private void failUnlessMoved(ReplicationState state, String gap) {
    var broken =
        replication.retry(() ->
            standby.update(
                (stored, _) -> stored.hasPositionOf(state) ? stored.withGap(gap) : null));
    if (broken.isPresent()) {
      gc.release();
      throw broken.get().cannotResume();
    }
  }

  /// Also returns if someone else has moved the standby.
  private void follow(ReplicationState start) {
    var primary = replication.primaryClient(keyspace);
    var clock =
        new PrimaryClock(
            primary.txn().timestamp(), replication.primary().connection().pd()::timestamp);
    var writer = new BatchWriter(standby, start, this::onWritten);
    try (writer;
        var reader = new BatchReader(primary, start, memory)) {
      for (var from = start; ; ) {
        var batch = reader.next(writer::isBusy, () -> owner.isAwaited() || owner.isStopping());
        if (!writer.await() || owner.isStopping()) {
          return;
        }
        owner.checkRawKeys();
        var obstacle = reader.obstacle().isEmpty() ? owner.rawObstacle() : reader.obstacle();
        writer.write(advance(from, batch.position(), clock, obstacle), batch);
        from = batch.position();
      }
    } catch (RejectedException e) {
      if (!owner.hasClaim() || recordFailure(writer.state(), e)) {
        throw e;
      }
    }
  }

  private Standby.Update advance(
      ReplicationState from, ReplicationState to, PrimaryClock clock, String obstacle) {
    return (stored, now) -> {
      if (!stored.hasPositionOf(from) || stored.gap() != null) {
        return null;
      }
      var coverage = owner.coverage();
      long primaryNow = Math.max(clock.now(), Math.max(to.checkpoint(), coverage.rawCheckpoint()));
      return stored
          .at(to.checkpoint(), to.nextKey(), to.userValue())
          .withHeartbeat(new Heartbeat(primaryNow, now, obstacle, false))
          .withCoverage(coverage);
    };
  }

  /// Leaves the cause for `--status`. Returns false if the failure no longer matters, because the
  /// standby has moved on or was cut over.
  private boolean recordFailure(ReplicationState state, RejectedException failure) {
    if (failure.getCause() instanceof FeedGapException cause) {
      failUnlessMoved(state, ErrorLine.of(cause));
      return false;
    }
    if (standby.find().filter(state::hasPositionOf).isEmpty()) {
      return false;
    }
    check(state);
    var cause = ErrorLine.of(failure);
    try {
      standby.update((stored, now) -> {
        var beat = stored.heartbeat();
        return beat == null
            ? null
            : stored.withHeartbeat(new Heartbeat(beat.primaryNow(now), now, cause, true));
      });
    } catch (CairnException e) {
      replication.reports().accept("cannot record the failure in the standby: " + ErrorLine.of(e));
    }
    return true;
  }

  private void onWritten(ReplicationState state) {
    latest = state;
    boolean endsCopy = wasCopying && !state.isCopying();
    wasCopying = state.isCopying();
    if (endsCopy || System.nanoTime() - reportDueNanos >= 0) {
      reportDueNanos = System.nanoTime() + REPORT_NANOS;
      var status = new StandbyStatus(state, Objects.requireNonNull(state.heartbeat()).standbyTs());
      replication.reports().accept(status.describe() + replication.standby().label(keyspace));
      gc.renew(state, replication.gcTtl());
    }
  }
}
