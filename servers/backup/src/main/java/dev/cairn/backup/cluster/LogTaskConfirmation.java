package dev.cairn.backup.cluster;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Clock;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.LogTaskState;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.metapb.Store;

/// Waits until the stores have followed a change of the log backup task in PD. It calls FlushNow on
/// each, which makes the store fetch the task and shows what it does with it.
///
/// Blocking; for one use.
public final class LogTaskConfirmation {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);
  private static final Duration ROUND_INTERVAL = Duration.ofMillis(250);

  /// A first flush waits for scans of any length. After this time, the store's test write counts.
  private static final Duration FLUSH_WAIT = Duration.ofSeconds(5);

  private final ClusterConnection cluster;
  private final Clock clock;
  private final Duration timeout;
  private final Deadline deadline;
  private final LogTaskAdmin admin;
  private final List<PendingStore> pending = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /// What the stores did.
  ///
  /// @param problem why the change is not confirmed; empty if it is
  /// @param warnings about stores that are down and that the task does not need
  public record Result(String problem, List<String> warnings) {}

  private final class PendingStore {
    StoreFlushCall call;
    Deadline flushWait = Deadline.in(FLUSH_WAIT, clock);
    String lastProblem = "";

    PendingStore(Store store) {
      call = StoreFlushCall.start(cluster, store, timeout);
    }

    long id() {
      return call.store().getId();
    }

    /// Repeats a call that has failed. One that has just succeeded is left for the next round.
    void retry(boolean wantsFlush) {
      if (call.isDone() && !(wantsFlush ? call.hasFlushed() : call.isIdle())) {
        lastProblem = call.problem();
        if (call.isRefused()) {
          flushWait = Deadline.in(FLUSH_WAIT, clock);
        }
        call = StoreFlushCall.start(cluster, call.store(), timeout);
      }
    }

    String describe() {
      var problem = call.isDone() || lastProblem.isEmpty() ? call.problem() : lastProblem;
      return problem.isEmpty() ? "store " + id() + " still flushes" : problem;
    }
  }

  /// Waits for the connection's timeout, and at least as long as an election may take.
  public LogTaskConfirmation(ClusterConnection cluster, Clock clock) {
    this(
        cluster,
        clock,
        cluster.timeout().compareTo(TIMEOUT_MIN) > 0 ? cluster.timeout() : TIMEOUT_MIN);
  }

  public LogTaskConfirmation(ClusterConnection cluster, Clock clock, Duration timeout) {
    this.cluster = cluster;
    this.clock = clock;
    this.timeout = timeout;
    this.deadline = Deadline.in(timeout, clock);
    this.admin = new LogTaskAdmin(cluster.pd());
  }

  /// Waits until each store has written to the storage of the task that started at `startTs`. A
  /// store that is down and leads no Region only causes a warning.
  public Result awaitWriting(long startTs) {
    return await(true, () -> removeWriters(startTs));
  }

  /// Waits until no store runs the task. A store that is down only causes a warning.
  public Result awaitIdle() {
    return await(
        false,
        () -> {
          pending.removeIf(store -> store.call.isIdle());
          pending.stream().filter(store -> store.call.isUnavailable()).toList().forEach(this::skip);
          return "";
        });
  }

  /// @param round removes the stores that are done, and returns a problem that ends the wait
  private Result await(boolean wantsFlush, Supplier<String> round) {
    PdClient.await(cluster.pd().stores(false))
        .forEach(store -> pending.add(new PendingStore(store)));
    try {
      while (true) {
        var nextRound = Deadline.in(ROUND_INTERVAL, clock);
        while (!nextRound.expired()) {
          StoreFlushCall.pause();
        }
        boolean isLast = deadline.expired();
        var problem = round.get();
        if (!problem.isEmpty() || pending.isEmpty()) {
          return new Result(problem, List.copyOf(warnings));
        }
        if (isLast) {
          var reasons = String.join("; ", pending.stream().map(PendingStore::describe).toList());
          return new Result(
              "after " + DurationText.of(timeout) + ", " + reasons, List.copyOf(warnings));
        }
        pending.forEach(store -> store.retry(wantsFlush));
      }
    } finally {
      pending.forEach(store -> store.call.response().cancel(false));
    }
  }

  private String removeWriters(long startTs) {
    var status = admin.status();
    var task = status.getTask();
    if (!task.getError().isEmpty()) {
      return task.getError();
    }
    if (task.getStartTs() != startTs || task.getPaused()) {
      return "another command has paused or stopped the task";
    }
    pending.removeIf(store -> store.call.hasFlushed());
    for (var store : pending) {
      // Until the store has had time to flush, its error may be from before the change.
      var error = report(status, store).getError();
      if (!error.isEmpty() && (store.call.isRefused() || store.flushWait.expired())) {
        return "store " + store.id() + " cannot flush: " + error;
      }
    }
    for (var store : List.copyOf(pending)) {
      if (store.flushWait.expired()
          && !store.call.isRefused()
          && report(status, store).getWriting()) {
        remove(store);
      }
    }
    var down =
        pending.stream()
            .filter(store -> store.call.isUnavailable() || deadline.expired())
            .filter(store -> report(status, store).getStoreId() == 0)
            .toList();
    if (!down.isEmpty()) {
      var leading = admin.leadingStores();
      // PD has the leader 0 for a Region of which it has no heartbeat yet.
      if (!leading.contains(0L)) {
        down.stream().filter(store -> !leading.contains(store.id())).forEach(this::skip);
      }
    }
    return "";
  }

  /// The store's recent report, or an empty one.
  private static LogStoreStatus report(LogTaskStatusResponse status, PendingStore store) {
    return status.getStoresList().stream()
        .filter(report -> report.getStoreId() == store.id() && !LogTaskState.isSilent(report))
        .findAny()
        .orElse(LogStoreStatus.getDefaultInstance());
  }

  private void skip(PendingStore store) {
    warnings.add(store.describe());
    remove(store);
  }

  private void remove(PendingStore store) {
    store.call.response().cancel(false);
    pending.remove(store);
  }
}
