package dev.cairn.pd.extension;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;

/// Work that the leader repeats, with `interval` between the end of a run and the next.
public record RepeatingTask(Duration interval, Runnable work) {
  /// Runs the work now, and again until `timer` is closed.
  public void startOn(Loop timer) {
    Periodic.run(timer, interval, this::run);
  }

  /// PD refuses timestamps while its lease has lapsed. The term may go on after that, and an
  /// exception would stop the timer, and so all tasks, for the rest of it.
  private void run() {
    try {
      work.run();
    } catch (CairnException e) {
      if (e.code() != ErrorCode.PD_NOT_LEADING) {
        throw e;
      }
    }
  }
}
