package dev.cairn.tools.io;

import dev.cairn.client.error.UndeterminedException;
import java.time.Duration;

/// Repeats a raw write whose outcome is undetermined, as TiKV's official clients do. Safe only if
/// it does not matter that the write is applied twice.
public final class WriteRetries {
  private WriteRetries() {}

  /// Starts no attempt after `timeout`.
  public static void run(Duration timeout, Runnable write) {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        write.run();
        return;
      } catch (UndeterminedException e) {
        if (System.nanoTime() - startNanos >= timeout.toNanos()) {
          throw e;
        }
      }
    }
  }
}
