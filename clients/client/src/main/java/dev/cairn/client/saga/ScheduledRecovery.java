package dev.cairn.client.saga;

import dev.cairn.client.internal.RepeatedTask;

/// The schedule of [Coordinator#recoverEvery]. It also ends with the client.
public final class ScheduledRecovery implements AutoCloseable {
  private final RepeatedTask task;

  ScheduledRecovery(RepeatedTask task) {
    this.task = task;
  }

  /// Ends the schedule. A recovery in progress continues.
  @Override
  public void close() {
    task.stop();
  }
}
