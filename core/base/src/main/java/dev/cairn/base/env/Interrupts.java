package dev.cairn.base.env;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;

/// Fails the work of a thread that is interrupted while it waits.
public final class Interrupts {
  private Interrupts() {}

  /// Sleeps in real time, so it is not for code that runs in the simulator. An interrupt throws a
  /// [#failure] with `message`.
  public static void sleep(Duration time, String message) {
    try {
      // Java 17 has no Thread.sleep(Duration).
      if (!time.isNegative()) {
        Thread.sleep(time.toMillis(), time.toNanosPart() % 1_000_000);
      }
    } catch (InterruptedException e) {
      throw failure(message, e);
    }
  }

  /// Restores the thread's interrupt status, and returns the exception to throw.
  public static CairnException failure(String message, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CairnException(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
