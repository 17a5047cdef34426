package dev.cairn.net.debug;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;
import kvproto.diagnosticspb.LogMessage;
import org.jspecify.annotations.Nullable;

/// The log of this process, which belongs to the program that starts the servers. Thread-safe.
public abstract class ProcessLog {
  private static volatile @Nullable ProcessLog installed;

  public static void install(ProcessLog log) {
    installed = log;
  }

  /// Throws [IllegalArgumentException] in an application that has its own logging.
  public static ProcessLog current() {
    var log = installed;
    if (log == null) {
      throw new IllegalArgumentException(
          "this server is embedded in a program that manages the log itself");
    }
    return log;
  }

  /// Empty in an application that has its own logging.
  public static Optional<String> currentLevel() {
    return Optional.ofNullable(installed).map(ProcessLog::level);
  }

  /// The lowest level that is logged: debug, info, warn or error.
  public abstract String level();

  /// @param level debug, info, warn or error
  public abstract void setLevel(String level);

  /// Passes lines to `sink`, oldest first, until it returns false. It may skip those before
  /// `sinceMillis`.
  public abstract void read(long sinceMillis, Predicate<LogMessage> sink) throws IOException;
}
