package dev.cairn.dashboard.history;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a member's history current on a thread of its own: by recording while the member leads,
/// and by copying from the leader otherwise. A failure here is logged and never stops PD.
///
/// Thread-safe.
public final class HistoryService implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HistoryService.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration PAGE_PAUSE = Duration.ofMillis(50);

  private final History history = new History();
  private final HistoryCopier copier;
  private final Clock clock;
  private final Leader leader;
  private final Loop loop;
  private volatile @Nullable HistoryRecorder recorder;
  private volatile long recorderBytes;
  private boolean failureLogged;

  /// The way to the leader's history.
  public interface Leader {
    /// Asks the leader for [HistoryService#pageAfter]. Does not block. Fails within seconds if
    /// there is no other member that leads and answers.
    CompletionStage<byte[]> fetchPage(HistoryCursor cursor);
  }

  /// Starts with an empty history, as a follower.
  public HistoryService(Env env, Leader leader) {
    this.clock = env.clock();
    this.leader = leader;
    this.copier = new HistoryCopier(history, env.random().nextLong() | 1);
    this.loop =
        env.loops()
            .open(
                "pd-history",
                thrown ->
                    log.atError()
                        .setCause(thrown)
                        .log("the dashboard's history stays as it is until this PD is restarted"));
    loop.execute(this::tick);
    loop.execute(this::copy);
  }

  public History history() {
    return history;
  }

  /// Starts recording a term of the member named `self`. The heartbeat handlers feed the result.
  public HistoryRecorder startRecording(PlacementDriver driver, String self) {
    var started = new HistoryRecorder(history, driver, clock, self);
    recorder = started;
    return started;
  }

  /// Ends the term's recording, and resumes copying.
  public void stopRecording() {
    recorder = null;
  }

  /// The encoded changes that a member needs after it has copied up to `cursor`.
  public byte[] pageAfter(HistoryCursor cursor) {
    return copier.pageAfter(cursor);
  }

  /// An upper bound of the heap that the history and its recording retain.
  public long heapBytes() {
    return history.heapBytes() + recorderBytes;
  }

  private void tick() {
    loop.schedule(TICK, this::tick);
    try {
      var current = recorder;
      if (current != null) {
        current.tick();
      }
      recorderBytes = current == null ? 0 : current.heapBytes();
      history.expire(clock.wallMillis());
    } catch (RuntimeException e) {
      logFirstFailure(e);
    }
  }

  private void copy() {
    if (recorder != null) {
      loop.schedule(TICK, this::copy);
      return;
    }
    // A failed request is normal while the leader changes, and the next one repeats it.
    var _ =
        CompletableFuture.completedStage(copier.cursor())
            .thenCompose(leader::fetchPage)
            .whenComplete((page, _) -> loop.execute(() -> onPage(page)));
  }

  private void onPage(byte @Nullable [] page) {
    boolean hasMore = false;
    try {
      hasMore = page != null && recorder == null && copier.apply(page);
    } catch (RuntimeException e) {
      logFirstFailure(e);
    }
    loop.schedule(hasMore ? PAGE_PAUSE : TICK, this::copy);
  }

  private void logFirstFailure(RuntimeException failure) {
    if (!failureLogged) {
      failureLogged = true;
      log.atWarn()
          .setCause(failure)
          .log("cannot update the dashboard's history; it may have gaps, and PD keeps serving");
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
