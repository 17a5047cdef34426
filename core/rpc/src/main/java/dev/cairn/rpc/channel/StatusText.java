package dev.cairn.rpc.channel;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;

/// Formats the status of a failed gRPC call as one line.
public final class StatusText {
  private StatusText() {}

  /// The code, the description and the root cause. gRPC's own description of a refused connection
  /// or a failed TLS handshake is only "io exception".
  public static String of(Status status) {
    var text = new StringBuilder(status.getCode().name());
    var description = status.getDescription();
    if (description != null) {
      // Further lines list Netty's pipeline.
      text.append(' ').append(description.lines().findFirst().orElse(""));
    }
    var cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof NotSslRecordException) {
      text.append(": the server does not use TLS");
    } else if (cause != null && cause.getMessage() != null) {
      text.append(": ").append(cause.getMessage());
    }
    return text.toString();
  }
}
