package dev.cairn.cli.ctl;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.function.Supplier;

/// Waits for the effect of a request that PD accepts before it is carried out.
final class Confirmation {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Confirmation() {}

  /// Polls until `obstacle` is empty, and throws [CairnException] after `timeout`. A failed poll is
  /// repeated, since PD may be changing its leader.
  ///
  /// @param request names the request in the error, such as "the transfer"
  /// @param obstacle describes the state that differs from the requested one
  static void await(String request, Duration timeout, Supplier<String> obstacle) {
    long startNanos = System.nanoTime();
    while (true) {
      var found = poll(obstacle);
      if (found.isEmpty()) {
        return;
      }
      if (System.nanoTime() - startNanos >= timeout.toNanos()) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "PD accepted %s, but it is not confirmed after %s and may still happen: %s"
                .formatted(request, DurationText.of(timeout), found));
      }
      Interrupts.sleep(POLL_INTERVAL, "interrupted; " + request + " may still happen");
    }
  }

  private static String poll(Supplier<String> obstacle) {
    try {
      return obstacle.get();
    } catch (CairnException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
