package dev.cairn.benchmarks.br;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;

/// A failure after which [BrConnection#retrying] repeats its step.
final class RetryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RetryException(String message) {
    super(message);
  }

  RetryException(String step, IOException cause) {
    super(step + ": " + cause.getMessage(), cause);
  }

  RetryException(String step, Message error) {
    super(step + ": " + TextFormat.printer().emittingSingleLine(true).printToString(error));
  }
}
