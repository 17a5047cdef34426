package dev.cairn.backup.cluster;

import com.google.common.util.concurrent.ListenableFuture;
import dev.cairn.base.env.Interrupts;
import dev.cairn.client.internal.ClusterConnection;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.Future;
import kvproto.logbackuppb.FlushNowRequest;
import kvproto.logbackuppb.FlushNowResponse;
import kvproto.logbackuppb.FlushResult;
import kvproto.logbackuppb.LogBackupGrpc;
import kvproto.metapb.Store;

/// A FlushNow call to one store, which its owner polls.
record StoreFlushCall(Store store, ListenableFuture<FlushNowResponse> response) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  static StoreFlushCall start(ClusterConnection cluster, Store store, Duration timeout) {
    var request = FlushNowRequest.getDefaultInstance();
    return new StoreFlushCall(
        store,
        cluster.call(store.getAddress(), LogBackupGrpc.getFlushNowMethod(), request, timeout));
  }

  /// Waits between two polls.
  static void pause() {
    Interrupts.sleep(POLL_INTERVAL, "interrupted while flushing the log");
  }

  boolean isDone() {
    return response.isDone();
  }

  /// Whether the store has responded that it did not flush.
  boolean isRefused() {
    return response.state() == Future.State.SUCCESS && !problem().isEmpty();
  }

  boolean hasFlushed() {
    return problem().isEmpty();
  }

  boolean isUnavailable() {
    return response.state() == Future.State.FAILED
        && Status.fromThrowable(response.exceptionNow()).getCode() == Status.Code.UNAVAILABLE;
  }

  /// Whether the store has responded that it runs no task.
  boolean isIdle() {
    return response.state() == Future.State.SUCCESS
        && response.resultNow().getResultsList().stream().allMatch(FlushResult::getCairnIdle);
  }

  /// Why the store has not flushed, with its id and address; empty if it has.
  String problem() {
    var reason =
        switch (response.state()) {
          case RUNNING, CANCELLED -> "has not finished its flush";
          case FAILED -> describe(Status.fromThrowable(response.exceptionNow()));
          case SUCCESS -> describe(response.resultNow());
        };
    return reason.isEmpty()
        ? ""
        : "store %d (%s) %s".formatted(store.getId(), store.getAddress(), reason);
  }

  private static String describe(Status status) {
    return switch (status.getCode()) {
      case CANCELLED, DEADLINE_EXCEEDED -> "has not finished its flush";
      case UNAVAILABLE -> "is unavailable: " + reason(status);
      default -> "failed with " + status.getCode() + ": " + reason(status);
    };
  }

  private static String describe(FlushNowResponse flushed) {
    if (flushed.getResultsCount() == 0) {
      return "does not know the task";
    }
    FlushResult result = flushed.getResults(0);
    return result.getSuccess() ? "" : "failed: " + result.getErrorMessage();
  }

  private static String reason(Status status) {
    var cause = status.getCause();
    return String.valueOf(cause == null ? status.getDescription() : cause.getMessage());
  }
}
