package dev.cairn.tools.io;

import dev.cairn.base.error.CairnException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Formats a failure as one line of text.
public final class ErrorLine {
  private ErrorLine() {}

  /// The message with its causes, except for a [CairnException], whose message is complete.
  public static String of(Throwable thrown) {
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
    return thrown instanceof UncheckedIOException || thrown.getMessage() != null
        ? message
        : message + " (run it again with --debug for the stack trace)";
  }

  private static String message(Throwable thrown) {
    @Nullable String message = thrown.getMessage();
    return message == null ? thrown.getClass().getSimpleName() : joinLines(message);
  }

  /// Joins the lines of `text` with spaces.
  public static String joinLines(String text) {
    return text.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
