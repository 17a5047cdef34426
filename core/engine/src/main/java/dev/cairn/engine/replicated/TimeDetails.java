package dev.cairn.engine.replicated;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records how long a request spends in each stage, and carries its deadline and its memory.
///
/// Created when the request arrives. While the request is dispatched, a new [RegionContext] picks
/// it up through [#current] and carries it from there. One thread at a time may use it.
public final class TimeDetails {
  private static final ThreadLocal<@Nullable TimeDetails> CURRENT = new ThreadLocal<>();

  private final Clock clock;
  private final long arrived;
  private long deadline;
  private boolean hasDeadline;
  private boolean isDropped;
  private boolean isDelayedByQuota;
  private long begun;
  private long unblocked;
  private @Nullable EntryTimes entry;
  private @Nullable RequestMemory memory;

  /// Starts timing a request that has just arrived.
  public TimeDetails(Clock clock) {
    this.clock = clock;
    this.arrived = clock.monotonicNanos();
  }

  /// Lets the store drop the request's write if it is not proposed within `time` from its arrival.
  public void setTimeout(Duration time) {
    hasDeadline = true;
    deadline = arrived + time.toNanos();
  }

  /// Whether the client has stopped waiting.
  public boolean isPastDeadline() {
    return hasDeadline && clock.monotonicNanos() - deadline >= 0;
  }

  public void setMemory(RequestMemory memory) {
    this.memory = memory;
  }

  /// What counts the request's reads and writes, or null.
  public @Nullable RequestMemory memory() {
    return memory;
  }

  /// The time since the request arrived.
  public Duration elapsed() {
    return Duration.ofNanos(clock.monotonicNanos() - arrived);
  }

  /// Records that the request had waited for its tenant's quota before it was timed.
  public void delayedByQuota() {
    isDelayedByQuota = true;
  }

  public boolean isDelayedByQuota() {
    return isDelayedByQuota;
  }

  /// Records that the write was dropped because of its deadline.
  public void dropped() {
    isDropped = true;
  }

  public boolean isDropped() {
    return isDropped;
  }

  /// One stage of a request, in monotonic nanoseconds.
  ///
  /// @param name `queue` (waiting for admission or a thread); `lock` (waiting for another
  ///   transaction's lock); `prepare` (including latch waits), `commit` and `apply` for a write;
  ///   otherwise `serve`
  public record Stage(String name, long from, long to) {}

  /// The stages of the request being dispatched on this thread, or null.
  public static @Nullable TimeDetails current() {
    return CURRENT.get();
  }

  /// Runs `work` with this as [#current].
  public void during(Runnable work) {
    var outer = CURRENT.get();
    CURRENT.set(this);
    try {
      work.run();
    } finally {
      CURRENT.set(outer);
    }
  }

  /// Records that a thread has dequeued the request.
  public void begun() {
    begun = clock.monotonicNanos();
  }

  /// Records the end of a lock wait.
  public void unblocked() {
    unblocked = clock.monotonicNanos();
  }

  /// The time spent waiting for locks.
  public Duration blocked() {
    return Duration.ofNanos(unblocked == 0 ? 0 : unblocked - Math.max(arrived, begun));
  }

  /// Records the Raft entry that will carry the write, unless it is rejected first.
  public void writtenIn(EntryTimes times) {
    entry = times;
  }

  /// The part of a write's time after the queue that passed between its commit and `responseNanos`;
  /// 0 if nothing was committed.
  public double applyShare(long responseNanos) {
    long committed = entry == null ? 0 : entry.committed();
    long total = responseNanos - (begun == 0 ? arrived : begun);
    return committed == 0 ? 0 : (double) (responseNanos - committed) / (double) Math.max(1, total);
  }

  /// When the request arrived.
  public long arrived() {
    return arrived;
  }

  /// The consecutive stages of a request whose response was sent at `responseNanos`.
  public List<Stage> until(long responseNanos) {
    var out = new ArrayList<Stage>();
    long since = arrived;
    if (begun != 0) {
      out.add(new Stage("queue", since, begun));
      since = begun;
    }
    if (unblocked != 0) {
      out.add(new Stage("lock", since, unblocked));
      since = unblocked;
    }
    var entryTimes = entry;
    if (entryTimes == null || entryTimes.proposed() == 0) {
      out.add(new Stage("serve", since, responseNanos));
    } else {
      out.add(new Stage("prepare", since, entryTimes.proposed()));
      if (entryTimes.committed() == 0) {
        out.add(new Stage("commit", entryTimes.proposed(), responseNanos));
      } else {
        out.add(new Stage("commit", entryTimes.proposed(), entryTimes.committed()));
        out.add(new Stage("apply", entryTimes.committed(), responseNanos));
      }
    }
    return out;
  }
}
