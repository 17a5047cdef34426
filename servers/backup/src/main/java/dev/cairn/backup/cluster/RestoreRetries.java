package dev.cairn.backup.cluster;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.channel.Backoff;
import dev.cairn.net.channel.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats an idempotent call through leader changes, splits and lost connections.
///
/// @param timeout how long one call is retried
record RestoreRetries(Env env, Duration timeout) {
  /// The time limit of one attempt.
  static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(10);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(1);

  /// An attempt failed in a way that may pass.
  static final class TransientException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TransientException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /// Calls `attempt` until it does not throw [TransientException]. `what` names it in the error.
  <T> T run(String what, Supplier<T> attempt) {
    var deadline = Deadline.in(timeout, env.clock());
    var backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX, env.dice());
    while (true) {
      try {
        return attempt.get();
      } catch (TransientException failed) {
        if (deadline.expired()) {
          throw new CairnException(
              ErrorCode.REQUEST_FAILED,
              "%s did not succeed within %d s; last error: %s"
                  .formatted(what, timeout.toSeconds(), failed.getMessage()),
              failed);
        }
      }
      try {
        Thread.sleep(backoff.next());
      } catch (InterruptedException e) {
        throw RestoreTasks.interrupted(e);
      }
    }
  }

  /// Waits for PD's response. PD may be electing a leader, or not know a Region's leader yet.
  static <T> T fromPd(Future<T> response) {
    try {
      return RestoreTasks.await(response);
    } catch (CairnException failed) {
      if (failed.code() == ErrorCode.CLUSTER_MISMATCH || Thread.currentThread().isInterrupted()) {
        throw failed;
      }
      throw new TransientException(String.valueOf(failed.getMessage()), failed);
    }
  }

  /// Makes one call to a store or a PD member.
  static <Q, R> R send(
      ClusterConnection cluster, String address, MethodDescriptor<Q, R> method, Q request) {
    try {
      return RestoreTasks.await(cluster.call(address, method, request, ATTEMPT_TIMEOUT));
    } catch (StatusRuntimeException failed) {
      var message = address + ": " + failed.getMessage();
      throw switch (failed.getStatus().getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, RESOURCE_EXHAUSTED, UNKNOWN ->
            new TransientException(message, failed);
        case UNIMPLEMENTED ->
            new CairnException(
                ErrorCode.REQUEST_FAILED,
                address + " does not support restore; upgrade it",
                failed);
        default -> new CairnException(ErrorCode.REQUEST_FAILED, message, failed);
      };
    }
  }
}
