package dev.cairn.backup.cluster;

import dev.cairn.backup.log.BreakCheck;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.ChangeLogTaskRequest.Change;
import kvproto.cairnpb.LogTaskInfo;

/// Brings every acknowledged write into the log before its task is stopped. A paused or failed task
/// is resumed for that. Calls block and throw [CairnException].
public record FinalLogFlush(ClusterConnection cluster, Clock clock) {
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(30);

  /// Throws if the log may lack a write that it could still get, unless `force`. Otherwise returns
  /// a warning if it lacks any.
  ///
  /// @param forceCommand the command that stops the task in any case
  public List<String> require(LogTaskInfo task, boolean force, String forceCommand) {
    var lack = attempt(task);
    if (lack.isPresent() && !force && !hasEnded(task)) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "the task was not stopped, because %s. Fix that, or give up those writes with `%s`"
              .formatted(lack.get(), forceCommand));
    }
    return lack.stream().toList();
  }

  /// Returns what the log lacks, and why. A task that was paused is then paused again.
  Optional<String> attempt(LogTaskInfo task) {
    var admin = new LogTaskAdmin(cluster.pd());
    var problem =
        !task.getError().isEmpty() && hasEnded(task) ? task.getError() : flush(admin, task);
    if (problem.isEmpty()) {
      return Optional.empty();
    }
    var status = task.getPaused() ? admin.change(task.getStartTs(), Change.PAUSE) : admin.status();
    long checkpoint = Timestamps.max(task.getCheckpoint(), status.getTask().getCheckpoint());
    return Optional.of(
        "the log lacks the writes after %s: %s"
            .formatted(Timestamps.toInstant(checkpoint), problem));
  }

  private String flush(LogTaskAdmin admin, LogTaskInfo task) {
    var timeout = cluster.timeout().compareTo(TIMEOUT_MIN) > 0 ? cluster.timeout() : TIMEOUT_MIN;
    try {
      if (task.getPaused()) {
        var _ = admin.change(task.getStartTs(), Change.RESUME);
      }
    } catch (CairnException e) {
      return String.valueOf(e.getMessage());
    }
    return ClusterLogFlush.attempt(cluster, clock, timeout).orElse("");
  }

  /// Whether no flush can add to the log any more.
  private boolean hasEnded(LogTaskInfo task) {
    return task.getEnded()
        || PdClient.await(new BreakClient(cluster.pd()).after(task.getCheckpoint())).stream()
            .anyMatch(one -> BreakCheck.endsLog(one, task.getStartTs()));
  }
}
