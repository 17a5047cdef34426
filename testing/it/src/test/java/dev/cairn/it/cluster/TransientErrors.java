package dev.cairn.it.cluster;

import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Message;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kvproto.errorpb.Error;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.tikv.common.exception.GrpcException;
import org.tikv.common.exception.KeyException;

/// Tells routing errors and timeouts, which an election or a pause can cause, from wrong results.
///
/// A failed assertion is always a wrong result. So steps under [PauseMonitor] pass a response
/// through [#routed], and catch an expected error with [#thrownBy], before they assert on it.
public final class TransientErrors {
  private static final Set<Status.Code> STATUS_CODES =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

  private TransientErrors() {}

  /// Returns a store's response, or throws [TransientException] if its Region error says that the
  /// peer cannot serve as the leader now.
  public static <T extends Message> T routed(T response) {
    var field = response.getDescriptorForType().findFieldByName("region_error");
    var error = (Error) response.getField(field);
    if (error.hasNotLeader()
        || error.hasStaleCommand()
        || error.hasUndeterminedResult()
        || error.hasReadIndexNotReady()
        || error.hasMaxTimestampNotSynced()
        || error.hasServerIsBusy()) {
      throw new TransientException("Region error: " + error, null);
    }
    return response;
  }

  /// Returns what a call throws, if anything. Throws [TransientException] instead for a routing
  /// error or timeout whose messages lack the expected text.
  public static @Nullable Throwable thrownBy(ThrowingCallable call, String expected) {
    var thrown = catchThrowable(call);
    if (thrown != null
        && isTransient(thrown)
        && causes(thrown).stream().noneMatch(cause -> cause.toString().contains(expected))) {
      throw new TransientException("expected '" + expected + "', but got " + thrown, thrown);
    }
    return thrown;
  }

  static boolean isTransient(Throwable failure) {
    var causes = causes(failure);
    // The official client retries even a key error, until its backoff budget is spent.
    return causes.stream().noneMatch(c -> c instanceof AssertionError || c instanceof KeyException)
        && causes.stream().anyMatch(TransientErrors::isRoutingErrorOrTimeout);
  }

  private static boolean isRoutingErrorOrTimeout(Throwable failure) {
    return switch (failure) {
      case TransientException _, UnavailableException _, UndeterminedException _ -> true;
      case StatusRuntimeException e -> STATUS_CODES.contains(e.getStatus().getCode());
      case GrpcException e -> String.valueOf(e.getMessage()).startsWith("retry is exhausted");
      default -> false;
    };
  }

  private static List<Throwable> causes(Throwable failure) {
    var causes = new ArrayList<Throwable>();
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      causes.add(cause);
    }
    return causes;
  }
}
