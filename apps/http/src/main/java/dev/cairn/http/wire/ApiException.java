package dev.cairn.http.wire;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.net.access.AccessControl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A failure that is sent to the caller.
public final class ApiException extends RuntimeException {
  private static final Logger log = LoggerFactory.getLogger(ApiException.class);

  private final ApiError error;

  public ApiException(ApiError error, String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.error = error;
  }

  /// Classifies an exception of the client. Logs one that is unexpected.
  public static ApiException of(RuntimeException failure) {
    var message = String.valueOf(failure.getMessage());
    var error =
        switch (failure) {
          case ApiException known -> known.error;
          case UndeterminedException _ -> ApiError.UNDETERMINED;
          case UnavailableException _ -> ApiError.UNAVAILABLE;
          case ConflictException _, DeadlockException _ -> ApiError.CONFLICT;
          case RejectedException _ when failure.getCause() instanceof FeedGapException ->
              ApiError.WATCH_GAP;
          case RejectedException _ ->
              message.contains(AccessControl.DENIED)
                  ? ApiError.PERMISSION_DENIED
                  : ApiError.REJECTED;
          case IllegalArgumentException _ -> ApiError.BAD_REQUEST;
          default -> {
            log.atError()
                .setCause(failure)
                .log("an HTTP request failed with 500; the server keeps running");
            yield ApiError.INTERNAL;
          }
        };
    return new ApiException(error, message, failure);
  }

  public ApiError error() {
    return error;
  }

  public ObjectNode toJson() {
    boolean mayHaveWritten = error == ApiError.UNDETERMINED || error == ApiError.INTERNAL;
    return Json.object()
        .put("error", error.code())
        .put("message", getMessage())
        .put("outcome", mayHaveWritten ? "unknown" : "not_applied");
  }
}
