package dev.cairn.tools.io;

import dev.cairn.base.error.CairnException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Formats a failure as one line of text.
public final class ErrorLine {
  private ErrorLine() {}

  /// The message with its causes, except for a [CairnException], whose message is complete.
  public static String of(Throwable thrown) {
    if (thrown instanceof CompletionException && thrown.getCause() != null) {
      return of(thrown.getCause());
    }
    var message = message(thrown);
    if (thrown instanceof CairnException) {
      return message;
    }
    var cause = thrown.getCause();
    while (cause != null) {
      var causeMessage = message(cause);
      if (!message.contains(causeMessage)) {
        message += ": " + causeMessage;
      }
      cause = cause.getCause();
    }
    return thrown instanceof UncheckedIOException
            || isInterrupt(thrown)
            || thrown.getMessage() != null
        ? message
        : message + " (run it again with --debug for the stack trace)";
  }

  private static String message(Throwable thrown) {
    if (isInterrupt(thrown)) {
      return "interrupted";
    }
    @Nullable String message = thrown.getMessage();
    return message == null ? thrown.getClass().getSimpleName() : joinLines(message);
  }

  private static boolean isInterrupt(Throwable thrown) {
    return thrown instanceof InterruptedException || thrown instanceof ClosedByInterruptException;
  }

  /// Joins the lines of `text` with spaces.
  public static String joinLines(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
