package dev.cairn.backup.cluster;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kvproto.cairnpb.LogTaskInfo;

/// Makes all stores flush until the log's checkpoint covers every write that was acknowledged
/// before. Only the checkpoint decides, so a store that is down and leads nothing does not matter.
///
/// It takes two passes. A raw write gets its stamp as late as the flush that contains it, so only a
/// timestamp from after the first pass is certain to be later than the stamps of those writes.
///
/// Not thread-safe.
public final class ClusterLogFlush {
  private static final Duration RETRY_FIRST = Duration.ofMillis(250);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_MAX = Duration.ofSeconds(2);

  private final ClusterConnection cluster;
  private final Clock clock;
  private final Deadline deadline;
  private final LogTaskAdmin admin;
  private final Map<Long, StoreFlushCall> calls = new TreeMap<>();
  private final Map<Long, String> lastProblems = new HashMap<>();
  private LogTaskInfo task;
  private String pdProblem = "";

  /// The outcome of a flush.
  ///
  /// @param complete whether `checkpoint` reached `targetTs` before the timeout
  /// @param problems why stores did not flush, or PD did not respond; empty if complete
  public record Result(boolean complete, long targetTs, long checkpoint, List<String> problems) {
    /// Why an incomplete flush has not reached its target.
    public String cause() {
      return problems.isEmpty()
          ? "all stores flushed, so an open transaction, a running scan or a Region without a leader holds the checkpoint"
          : String.join("; ", problems);
    }
  }

  private ClusterLogFlush(ClusterConnection cluster, Clock clock, Duration timeout) {
    this.cluster = cluster;
    this.clock = clock;
    this.deadline = Deadline.in(timeout, clock);
    this.admin = new LogTaskAdmin(cluster.pd());
    this.task = admin.task();
  }

  /// Blocks until the flush is complete or `timeout` has passed. Throws [CairnException] if there
  /// is no task, or if it is paused or stopped meanwhile.
  public static Result run(ClusterConnection cluster, Clock clock, Duration timeout) {
    var flush = new ClusterLogFlush(cluster, clock, timeout);
    flush.checkRunning();
    try {
      var first = flush.reach(PdClient.await(cluster.pd().timestamp()));
      return first.complete() ? flush.reach(PdClient.await(cluster.pd().timestamp())) : first;
    } finally {
      flush.calls.values().forEach(call -> call.response().cancel(false));
    }
  }

  /// Like [#run], but returns why the flush has failed or timed out.
  public static Optional<String> attempt(ClusterConnection cluster, Clock clock, Duration timeout) {
    try {
      var result = run(cluster, clock, timeout);
      return result.complete()
          ? Optional.empty()
          : Optional.of(
              "the flush timed out after " + DurationText.of(timeout) + ": " + result.cause());
    } catch (CairnException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// Flushes a running task before all stores stop, and returns a warning if that fails. The
  /// stores' own flushes do not suffice, since the last ones to stop have no quorum.
  public static Optional<String> beforeShutdown(ClusterConnection cluster, Clock clock) {
    try {
      var status = new LogTaskAdmin(cluster.pd()).status();
      if (!status.hasTask() || status.getTask().getPaused()) {
        return Optional.empty();
      }
    } catch (CairnException _) {
      // Without PD, no store can flush.
      return Optional.empty();
    }
    return attempt(cluster, clock, SHUTDOWN_TIMEOUT)
        .map(problem -> "the log backup lacks the last writes: " + problem);
  }

  private Result reach(long targetTs) {
    var wait = RETRY_FIRST;
    var nextRound = Deadline.in(Duration.ZERO, clock);
    while (task.getCheckpoint() < targetTs) {
      if (deadline.expired()) {
        return new Result(false, targetTs, task.getCheckpoint(), problems());
      }
      try {
        if (nextRound.expired()) {
          callIdleStores();
          nextRound = Deadline.in(wait, clock);
          wait = wait.compareTo(RETRY_MAX) < 0 ? wait.multipliedBy(2) : RETRY_MAX;
        }
        StoreFlushCall.pause();
        refreshTask();
        pdProblem = "";
      } catch (CairnException e) {
        if (e.code() != ErrorCode.PD_UNREACHABLE) {
          throw e;
        }
        pdProblem = String.valueOf(e.getMessage());
      }
    }
    return new Result(true, targetTs, task.getCheckpoint(), List.of());
  }

  private void callIdleStores() {
    for (var store : PdClient.await(cluster.pd().stores(false))) {
      var previous = calls.get(store.getId());
      if (previous == null || previous.isDone()) {
        lastProblems.put(store.getId(), previous == null ? "" : previous.problem());
        // The call outlasts the deadline, so that its end does not hide the last real failure.
        var timeout = deadline.remaining().plus(RETRY_MAX);
        calls.put(store.getId(), StoreFlushCall.start(cluster, store, timeout));
      }
    }
  }

  private void refreshTask() {
    var status = admin.status();
    if (status.getTask().getStartTs() != task.getStartTs()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "the log backup task was stopped during the flush");
    }
    task = status.getTask();
    checkRunning();
  }

  private void checkRunning() {
    if (task.getEnded()) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, task.getError());
    }
    if (task.getPaused()) {
      var cause = task.getError().isEmpty() ? "" : " after an error (" + task.getError() + ")";
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the log backup task is paused" + cause + "; continue it with `cairn log resume`");
    }
  }

  private List<String> problems() {
    if (!pdProblem.isEmpty()) {
      return List.of(pdProblem);
    }
    return calls.values().stream()
        .map(call -> {
          var last = lastProblems.getOrDefault(call.store().getId(), "");
          return call.isDone() || last.isEmpty() ? call.problem() : last;
        })
        .filter(problem -> !problem.isEmpty())
        .toList();
  }
}
