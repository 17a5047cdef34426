package dev.cairn.pd.feature.gc;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.locks.ResolveLocksTask;
import dev.cairn.pd.service.safepoint.GcScope;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances a GC safe point to a client's target, after resolving the older locks of its scope.
///
/// The client resolves only the locks that it can see, which may be those of one keyspace, and its
/// request does not say which. So PD visits every Region itself ([ResolveLocksTask]). A live
/// transaction holds the safe point at its start ts, and the scan is repeated until it has ended.
///
/// Targets are not stored: after a leader change the client's next request repeats the work.
/// Thread-safe; the scans run on separate threads.
final class ClientGcWorker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClientGcWorker.class);
  private static final Duration RESCAN_PAUSE = Duration.ofSeconds(30);

  private final GcWorker.Dependencies dependencies;
  private final Map<GcScope, ScopeWorker> scopeWorkers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /// One scan, and the GC safe point after it.
  private record Round(long target, ResolveLocksTask task, CompletableFuture<Long> result) {}

  /// The life time of `dependencies` is not used.
  ClientGcWorker(GcWorker.Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  /// Starts to advance the GC safe point towards `target`, which the scope must have accepted.
  /// Completes with the GC safe point after the next scan, and fails if the leader's term ends.
  CompletableFuture<Long> advance(GcScope scope, long target) {
    // Transactions can still commit before a timestamp that is in the future.
    long now = dependencies.timestamps().getAsLong();
    var worker = scopeWorkers.computeIfAbsent(scope, ScopeWorker::new);
    var result = worker.request(Timestamps.isAfter(target, now) ? now : target);
    worker.start();
    return result;
  }

  /// Continues the unfinished scans. Call once a second.
  void tick() {
    scopeWorkers.values().forEach(ScopeWorker::start);
  }

  /// Fails the waiting requests, and ends each scan after its current Region.
  @Override
  public void close() {
    closed = true;
    scopeWorkers.values().forEach(ScopeWorker::abort);
  }

  private final class ScopeWorker {
    private final GcScope scope;
    private long target;
    private long reached;
    private long lastRoundNanos;
    private boolean isBusy;
    private int failedBatches;
    private @Nullable Round round;

    /// The result of the next round, if a request waits for it.
    private @Nullable CompletableFuture<Long> awaited;

    ScopeWorker(GcScope scope) {
      this.scope = scope;
    }

    synchronized CompletableFuture<Long> request(long requested) {
      target = Timestamps.isAfter(requested, target) ? requested : target;
      if (awaited == null) {
        awaited = new CompletableFuture<>();
      }
      return awaited.copy();
    }

    void start() {
      var current = claim();
      if (current != null) {
        dependencies.loops().spawn("pd-client-gc", () -> runBatch(current));
      }
    }

    /// The round to continue, or null if there is none or another thread has it.
    private synchronized @Nullable Round claim() {
      if (closed || isBusy) {
        return null;
      }
      if (round == null && (awaited != null || isRescanDue())) {
        var task =
            ResolveLocksTask.ofScope(
                dependencies.client(),
                dependencies.timestamps(),
                target,
                dependencies.states(),
                scope);
        round = new Round(target, task, awaited == null ? new CompletableFuture<>() : awaited);
        awaited = null;
      }
      isBusy = round != null;
      return round;
    }

    private boolean isRescanDue() {
      return Timestamps.isAfter(target, reached)
          && dependencies.clock().monotonicNanos() - lastRoundNanos >= RESCAN_PAUSE.toNanos();
    }

    private void runBatch(Round current) {
      boolean isFinished = false;
      try {
        if (current.task().run(GcWorker.REGIONS_PER_BATCH, () -> !closed)) {
          finish(current);
          isFinished = true;
        }
      } catch (IOException e) {
        GcWorker.warnIfStalled(++failedBatches, scope, current.task(), e);
      } catch (CairnException e) {
        dependencies.onFailure().accept(e);
      } finally {
        synchronized (this) {
          isBusy = false;
        }
      }
      if (isFinished) {
        start();
      }
    }

    private void finish(Round current) {
      long resolved = current.task().resolvedUpTo();
      // A transaction commits after its start ts, so the safe point may be equal to that.
      long limit = resolved == current.target() ? resolved : resolved + 1;
      long safePoint =
          dependencies.states().update(scope, points -> points.finishClientRound(limit));
      if (limit != current.target()) {
        log.atInfo()
            .addKeyValue("scope", scope.label())
            .addKeyValue("start_ts", Long.toUnsignedString(limit))
            .log("a live transaction holds the GC safe point; PD advances it when that has ended");
      }
      synchronized (this) {
        reached = safePoint;
        lastRoundNanos = dependencies.clock().monotonicNanos();
        failedBatches = 0;
        round = null;
      }
      current.result().complete(safePoint);
    }

    synchronized void abort() {
      var notLeader = new CairnException(ErrorCode.PD_NOT_LEADING, "not leader");
      if (round != null) {
        round.result().completeExceptionally(notLeader);
      }
      if (awaited != null) {
        awaited.completeExceptionally(notLeader);
      }
    }
  }
}
