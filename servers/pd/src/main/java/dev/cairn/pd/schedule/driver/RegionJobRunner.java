package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Runs a multi-Region job in rounds until it is done or times out. The timeout is the time that
/// the client's retry limit would take with exponential backoff. The actual backoff is capped at
/// one second, because the obstacle, usually another operator, is often gone by then.
///
/// Runs on its loop's thread.
public final class RegionJobRunner {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final long BACKOFF_FIRST_MILLIS = 100;
  private static final long BACKOFF_MAX_MILLIS = 1_000;

  /// Caps the timeout at a little over a day.
  private static final int DOUBLINGS_MAX = 20;

  /// Receives the job's outcome.
  public interface Callback {
    /// Whether the client has stopped waiting. If so, no other method is called.
    boolean isCancelled();

    /// Called when the job is done or has timed out.
    void onFinished();

    /// Called when PD cannot continue the job.
    void onFailed(CairnException cause);
  }

  private final Loop loop;
  private final Consumer<List<ScheduleCommand>> commandSink;
  private final RegionJob job;
  private final long timeoutMillis;
  private final Callback callback;
  private long backoffMillis = BACKOFF_FIRST_MILLIS;
  private long totalBackoffMillis;

  private RegionJobRunner(
      Loop loop,
      Consumer<List<ScheduleCommand>> commandSink,
      RegionJob job,
      long retriesMax,
      Callback callback) {
    this.loop = loop;
    this.commandSink = commandSink;
    this.job = job;
    this.timeoutMillis = timeoutMillis(retriesMax);
    this.callback = callback;
  }

  private static long timeoutMillis(long retries) {
    return BACKOFF_FIRST_MILLIS * ((1L << Math.min(retries, DOUBLINGS_MAX)) - 1);
  }

  /// Starts the job on `loop` with a timeout derived from `retriesMax`. `commandSink` receives the
  /// commands to send.
  public static void start(
      Loop loop,
      Consumer<List<ScheduleCommand>> commandSink,
      RegionJob job,
      long retriesMax,
      Callback callback) {
    loop.execute(new RegionJobRunner(loop, commandSink, job, retriesMax, callback)::poll);
  }

  private void poll() {
    if (callback.isCancelled()) {
      return;
    }
    List<ScheduleCommand> commands;
    try {
      commands = job.advance();
    } catch (CairnException e) {
      callback.onFailed(e);
      return;
    }
    commandSink.accept(commands);
    if (job.isDone()) {
      callback.onFinished();
    } else if (job.isRoundInProgress()) {
      loop.schedule(POLL, this::poll);
    } else if (totalBackoffMillis < timeoutMillis) {
      job.newRound();
      loop.schedule(Duration.ofMillis(backoffMillis), this::poll);
      totalBackoffMillis += backoffMillis;
      backoffMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * backoffMillis);
    } else {
      callback.onFinished();
    }
  }
}
