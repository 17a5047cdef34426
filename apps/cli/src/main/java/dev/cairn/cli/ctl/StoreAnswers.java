package dev.cairn.cli.ctl;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.UncheckedExecutionException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.StatusText;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// The result of sending one request to all stores.
///
/// @param failures one text for each store that has not answered
record StoreAnswers<R>(List<R> answers, List<String> failures) {
  /// Waits for all stores. Throws [CairnException] if one denies the caller.
  static <Q, R> StoreAnswers<R> of(
      ClusterConnection cluster, MethodDescriptor<Q, R> method, Q request) {
    var calls = new LinkedHashMap<Long, ListenableFuture<R>>();
    for (var store : PdClient.await(cluster.pd().stores(false))) {
      calls.put(
          store.getId(), cluster.call(store.getAddress(), method, request, cluster.timeout()));
    }
    var result = new StoreAnswers<R>(new ArrayList<>(), new ArrayList<>());
    calls.forEach((store, call) -> {
      try {
        result.answers.add(Futures.getUnchecked(call));
      } catch (UncheckedExecutionException e) {
        result.failures.add("store " + store + ": " + reason(e));
      }
    });
    return result;
  }

  private static String reason(RuntimeException failure) {
    var status = Status.fromThrowable(failure);
    var text = String.valueOf(status.getDescription());
    return switch (status.getCode()) {
      case PERMISSION_DENIED -> throw new CairnException(ErrorCode.REQUEST_FAILED, text, failure);

      case DEADLINE_EXCEEDED -> "it does not respond";
      default -> StatusText.of(status);
    };
  }

  String describeFailures() {
    return String.join("; ", failures);
  }
}
