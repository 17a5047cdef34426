package dev.cairn.tools.check;

import io.grpc.StatusRuntimeException;

/// Formats a failed gRPC call for messages.
final class GrpcErrorText {
  private GrpcErrorText() {}

  /// `UNAVAILABLE, io exception, Connection refused: /127.0.0.1:20160`.
  static String text(StatusRuntimeException e) {
    var status = e.getStatus();
    var description = status.getDescription();
    var cause = status.getCause();
    return status.getCode()
        + (description == null ? "" : ", " + description)
        + (cause == null ? "" : ", " + cause.getMessage());
  }
}
