package dev.cairn.http.wire;

import java.util.Locale;

/// The kinds of error, with their HTTP status. Only after the last two may a write have happened.
public enum ApiError {
  BAD_REQUEST(400),
  REJECTED(400),
  UNAUTHENTICATED(401),
  PERMISSION_DENIED(403),
  NOT_FOUND(404),
  METHOD_NOT_ALLOWED(405),
  REQUEST_TIMEOUT(408),
  CONFLICT(409),
  CONDITION_FAILED(409),
  LOCK_HELD(409),
  LOCK_LOST(409),
  WATCH_GAP(410),
  TOO_LARGE(413),
  IDEMPOTENCY_KEY_REUSED(422),
  UNAVAILABLE(503),
  UNDETERMINED(504),
  INTERNAL(500);

  private final int status;

  ApiError(int status) {
    this.status = status;
  }

  public int status() {
    return status;
  }

  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  public ApiException because(String message) {
    return new ApiException(this, message, null);
  }
}
