package dev.cairn.mvcc.history;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.engine.replicated.RegionError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a change while PD has an open break for it. Thread-safe; never blocks.
public final class BreakRecorder {
  /// A change that has waited this long is refused, since its client may send it again.
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(4);

  /// Far below PD's lease of an open break.
  private static final Duration RENEWAL = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final long BACKOFF_MILLIS = 500;

  /// Without PD, each refused change leaves a report that is retried.
  private static final int UNREPORTED_MAX = 256;

  private final AtomicInteger unreported = new AtomicInteger();
  private final BreakGateway pd;
  private final Loop loop;
  private final RandomSource random;

  /// Starts a change, and passes its error or null to `done`.
  public interface Change {
    void run(Consumer<@Nullable RegionError> done);
  }

  /// Receives the outcome of a change, and must end its break.
  public interface Listener {
    /// @param error null if the change was applied
    void accept(@Nullable RegionError error, OpenBreak open);
  }

  /// A break that is renewed until it is ended.
  public interface OpenBreak {
    /// That of a change that was refused.
    OpenBreak NONE = _ -> CompletableFuture.completedFuture(null);

    /// Completes normally once PD has the end, or an attempt has failed. Then others follow.
    ///
    /// @param loggedBy see [HistoryBreak#loggedBy]
    CompletableFuture<?> end(long loggedBy);
  }

  /// @param loop starts the changes; owned by the caller
  public BreakRecorder(BreakGateway pd, Loop loop, RandomSource random) {
    this.pd = pd;
    this.loop = loop;
    this.random = random;
  }

  /// Records a break and runs `change`. If PD does not answer, the change gets ServerIsBusy.
  public void run(
      HistoryBreak.Cause cause, KeyRange range, long commitTs, Change change, Listener listener) {
    if (unreported.get() >= UNREPORTED_MAX) {
      listener.accept(busy("it has not answered " + UNREPORTED_MAX + " reports"), OpenBreak.NONE);
      return;
    }
    loop.execute(() -> {
      var info = HistoryBreak.open(random.nextLong() | 1, cause, range, commitTs);
      new Run(info, change, listener).open();
    });
  }

  private static RegionError busy(String failure) {
    return new RegionError.ServerBusy(
        "a change outside transactions must first be recorded in PD: " + failure, BACKOFF_MILLIS);
  }

  /// Thread: the loop, except for [#end].
  private final class Run implements OpenBreak {
    private final HistoryBreak info;
    private final Listener listener;

    /// Cleared when it is started or refused, because timers must not keep its data.
    private @Nullable Change change;

    private Loop.@Nullable Timer timer;

    Run(HistoryBreak info, Change change, Listener listener) {
      this.info = info;
      this.change = change;
      this.listener = listener;
    }

    void open() {
      timer = loop.schedule(OPEN_TIMEOUT, () -> onOpened("it has not answered"));
      var _ =
          pd.report(info, Stage.OPEN)
              .whenComplete((_, failure) ->
                  loop.execute(() -> onOpened(failure == null ? null : failure.toString())));
    }

    private void onOpened(@Nullable String failure) {
      var waiting = change;
      if (waiting == null) {
        return;
      }
      change = null;
      stopTimer();
      if (failure == null) {
        renewLater();
        waiting.run(this::onOutcome);
      } else {
        onOutcome(busy(failure));
      }
    }

    private void renewLater() {
      timer =
          loop.schedule(
              RENEWAL,
              () -> {
                var _ = pd.report(info, Stage.OPEN);
                renewLater();
              });
    }

    private void stopTimer() {
      if (timer != null) {
        timer.cancel();
      }
    }

    /// An undetermined entry may still commit, but only before the next leader serves a read.
    private void onOutcome(@Nullable RegionError error) {
      if (error == null || error instanceof RegionError.Undetermined) {
        listener.accept(error, this);
      } else {
        var _ = close(info, Stage.CANCELLED);
        listener.accept(error, NONE);
      }
    }

    @Override
    public CompletableFuture<?> end(long loggedBy) {
      return close(info.withLoggedBy(loggedBy), Stage.ENDED);
    }

    private CompletableFuture<?> close(HistoryBreak last, Stage stage) {
      loop.execute(this::stopTimer);
      unreported.incrementAndGet();
      return report(last, stage);
    }

    private CompletableFuture<?> report(HistoryBreak last, Stage stage) {
      Runnable retry =
          () -> {
            var _ = report(last, stage);
          };
      return pd.report(last, stage)
          .handle((_, failure) -> {
            if (failure == null) {
              unreported.decrementAndGet();
            } else {
              loop.execute(() -> loop.schedule(RETRY_DELAY, retry));
            }
            return stage;
          });
    }
  }
}
