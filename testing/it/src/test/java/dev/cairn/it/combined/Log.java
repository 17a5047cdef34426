package dev.cairn.it.combined;

import java.time.Instant;

/// The test's own log, with the times of both the servers' logs and the history.
final class Log {
  private Log() {}

  @SuppressWarnings("SystemOut") // The test report keeps it.
  static void info(String message) {
    System.out.printf("%s %8.3f s  %s%n", Instant.now(), History.now() / 1e9, message);
  }
}
