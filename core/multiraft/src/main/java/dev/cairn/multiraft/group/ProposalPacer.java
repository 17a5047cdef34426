package dev.cairn.multiraft.group;

import dev.cairn.base.env.Loop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/// Spaces out a poller's proposals while the CPU is the bottleneck.
///
/// A round with proposals costs four messages, three fdatasyncs and some twenty thread switches,
/// however few writes it carries. So after a round with many writes, the groups pause and then
/// propose together. The [PacingPolicy] decides when that is worth the delay.
///
/// Thread: the poller, except [#isPaused].
public final class ProposalPacer {
  private final Loop loop;
  private final PacingPolicy policy;
  private final LongSupplier schedulingDelayNanos;
  private final Set<Runnable> waiting = new LinkedHashSet<>();
  private int writesInRound;
  private Runnable onResume = () -> {};
  private volatile boolean isPaused;

  public ProposalPacer(Loop loop, PacingPolicy policy, LongSupplier schedulingDelayNanos) {
    this.loop = loop;
    this.policy = policy;
    this.schedulingDelayNanos = schedulingDelayNanos;
  }

  /// Runs `action` after each pause, once [#isPaused] is false.
  public void onResume(Runnable action) {
    onResume = action;
  }

  /// Any thread.
  public boolean isPaused() {
    return isPaused;
  }

  /// Returns whether `writes` may be proposed now. If not, `retry` runs once when the pause ends.
  boolean tryPass(int writes, Runnable retry) {
    if (isPaused) {
      waiting.add(retry);
      return false;
    }
    writesInRound += writes;
    return true;
  }

  /// Starts a pause if the round that ends calls for one.
  public void endRound() {
    if (writesInRound == 0) {
      return;
    }
    long pause = policy.pauseNanos(writesInRound, schedulingDelayNanos.getAsLong());
    writesInRound = 0;
    if (pause > 0) {
      isPaused = true;
      loop.schedule(Duration.ofNanos(pause), this::resume);
    }
  }

  private void resume() {
    isPaused = false;
    waiting.forEach(Runnable::run);
    waiting.clear();
    onResume.run();
  }
}
