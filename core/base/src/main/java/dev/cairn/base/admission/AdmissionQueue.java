package dev.cairn.base.admission;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the work in flight within an [AdaptiveLimit]. Further work waits while its deadline
/// allows, and is otherwise refused before it has had any effect.
///
/// A Region that completes nothing for several latencies is *stalled*. Its work in flight then no
/// longer counts, and its waiters are set aside, so that it does not stop the other Regions.
///
/// Thread-safe. Callbacks run outside the lock, on any thread, and must not block.
public final class AdmissionQueue {
  private static final Duration TICK = Duration.ofMillis(10);
  private static final long STALL_NANOS_MIN = 200_000_000;
  private static final int STALL_LATENCIES = 3;
  private static final long RESERVE_NANOS_MIN = 500_000_000;
  private static final int RESERVE_LATENCIES = 4;

  /// Each [Precedence] leaves one in this many turns to the lower ones.
  private static final int LOWER_SHARE = 8;

  /// Forced work could keep the limit exceeded forever, so a waiter passes after this many
  /// completions in any case.
  private static final int COMPLETIONS_PER_TURN_MAX = 32;

  private final Lock lock;
  private final AdmissionPolicy policy;
  private final LongSupplier clock;
  private final BiConsumer<Duration, Runnable> timers;
  private final AdaptiveLimit limit;
  private final List<Backlog> backlogs;
  private final int[] turns = new int[Precedence.values().length];

  /// Those with work in flight.
  private final Map<Long, RegionLoad> regions = new HashMap<>();

  private final Deque<Permit> briefPermits = new ArrayDeque<>();
  private volatile boolean isFull;
  private long countedCost;
  private int setAsideCount;
  private int completionsSinceTurn;
  private boolean isTickScheduled;
  private boolean isDispatching;

  private static final class RegionLoad {
    final long id;
    final Deque<Waiter> setAside = new ArrayDeque<>(0);
    long cost;
    long countedCost;
    long progressNanos;
    boolean isStalled;

    /// The permits from before the latest stall do not count.
    int stalls;

    RegionLoad(long id, long now) {
      this.id = id;
      this.progressNanos = now;
    }
  }

  /// How admitted work has ended.
  public enum Result {
    /// It was served, and its latency reflects the load.
    SERVED,
    /// It was served, but its latency includes other waits, such as for a lock or an election.
    SERVED_UNTIMED,
    /// The next stage was too busy for it, or did not answer in time.
    OVERLOADED,
    /// Anything else, which says nothing about the load.
    OTHER
  }

  /// The place of admitted work within the limit.
  public final class Permit {
    private final RegionLoad region;
    private final int cost;
    private final long startNanos;
    private final long load;
    private final int countedAtStalls;
    private boolean isReleased;

    private Permit(RegionLoad region, int cost, boolean isCounted, long now) {
      this.region = region;
      this.cost = cost;
      this.startNanos = now;
      this.load = countedCost;
      this.countedAtStalls = isCounted ? region.stalls : -1;
    }

    /// Ends the permit. Only the first call counts.
    public void release(Result result) {
      long now = clock.getAsLong();
      boolean hasWaiters;
      lock.lock();
      try {
        hasWaiters = end(this, result, now);
      } finally {
        lock.unlock();
      }
      if (hasWaiters) {
        dispatch();
      }
    }

    /// Ends the permit after the target latency at the latest. For work that may wait for something
    /// other than the bottleneck, such as a lock.
    public void keepBriefly() {
      runLocked(() -> addBrief(this));
    }
  }

  /// Creates an empty queue.
  ///
  /// @param clock monotonic nanoseconds
  /// @param timers runs a task after a delay, and must not block; used only while work waits
  /// @param lock guards this queue alone
  public AdmissionQueue(
      AdmissionPolicy policy,
      LongSupplier clock,
      BiConsumer<Duration, Runnable> timers,
      Lock lock) {
    this.lock = lock;
    this.policy = policy;
    this.clock = clock;
    this.timers = timers;
    this.limit = new AdaptiveLimit(policy, clock.getAsLong());
    this.backlogs =
        Arrays.stream(Precedence.values())
            .map(precedence -> new Backlog(policy.knowsDeadlines()))
            .toList();
  }

  /// How long work with this much time may wait, so that it can still finish.
  public static long waitNanosMax(Duration timeLeft, long latencyNanos) {
    long nanos = timeLeft.toNanos();
    long reserve = Math.max(RESERVE_NANOS_MIN, RESERVE_LATENCIES * latencyNanos);
    return nanos - Math.min(nanos / 2, reserve);
  }

  /// Whether the work in flight has reached the limit. Takes no lock.
  public boolean isFull() {
    return isFull;
  }

  /// The number of waiters.
  public int waiting() {
    return callLocked(() -> setAsideCount + backlogs.stream().mapToInt(Backlog::size).sum());
  }

  /// The recent mean latency of admitted work.
  public Duration latency() {
    return callLocked(() -> Duration.ofNanos(limit.latencyNanos()));
  }

  /// Admits work, or returns null if it has to [wait][#enqueue].
  public @Nullable Permit tryAcquire(long region, int cost) {
    long now = clock.getAsLong();
    lock.lock();
    try {
      boolean mustWait = countedCost >= limit.get() || hasBacklog() || blocked(region) != null;
      return mustWait ? null : start(region, cost, false, now);
    } finally {
      lock.unlock();
    }
  }

  /// Admits work that must not wait, even beyond the limit.
  public Permit force(long region, int cost) {
    long now = clock.getAsLong();
    lock.lock();
    try {
      return start(region, cost, true, now);
    } finally {
      lock.unlock();
    }
  }

  /// Queues work. `callback` is called once, now or later: with a permit, or with null if the work
  /// is refused.
  public void enqueue(Work work, Consumer<@Nullable Permit> callback) {
    long now = clock.getAsLong();
    boolean isQueued =
        callLocked(() -> {
          long waitMax = waitNanosMax(work.timeLeft(), limit.targetNanos());
          var waiter = new Waiter(work, now, waitMax, callback);
          scheduleTick();
          return backlogOf(waiter).tryAdd(waiter, Math.max(policy.waitersMax(), limit.get()));
        });
    if (isQueued) {
      dispatch();
    } else {
      callback.accept(null);
    }
  }

  private Backlog backlogOf(Waiter waiter) {
    return backlogs.get(
        switch (waiter.work().precedence()) {
          case BEGUN -> 0;
          case NEW -> 1;
          case BACKGROUND -> 2;
        });
  }

  private boolean hasBacklog() {
    for (int level = 0; level < backlogs.size(); level++) {
      if (!backlogs.get(level).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// The Region, if it is stalled and has enough work in flight to notice when that ends.
  private @Nullable RegionLoad blocked(long id) {
    var region = regions.get(id);
    return region != null && region.isStalled && region.cost >= policy.limitMin() ? region : null;
  }

  private Permit start(long id, int cost, boolean isForced, long now) {
    if (regions.isEmpty()) {
      limit.onIdle(now);
    }
    var region = regions.computeIfAbsent(id, key -> new RegionLoad(id, now));
    boolean isCounted = !(isForced && region.isStalled);
    region.cost += cost;
    if (isCounted) {
      count(region, cost);
    }
    return new Permit(region, cost, isCounted, now);
  }

  private void count(RegionLoad region, long change) {
    region.countedCost += change;
    countedCost += change;
    boolean isAtLimit = countedCost >= limit.get();
    // A volatile write costs more than a read.
    if (isFull != isAtLimit) {
      isFull = isAtLimit;
    }
  }

  /// Returns whether any waiter may get its turn now.
  private boolean end(Permit permit, Result result, long now) {
    if (permit.isReleased) {
      return false;
    }
    permit.isReleased = true;
    var region = permit.region;
    region.cost -= permit.cost;
    if (permit.countedAtStalls == region.stalls) {
      count(region, -permit.cost);
    }
    if (result == Result.SERVED) {
      limit.onCompleted(now - permit.startNanos, permit.cost, permit.load, now);
    } else if (result == Result.OVERLOADED && !region.isStalled) {
      limit.onRefused(now - permit.startNanos, permit.cost, permit.load, now);
    }
    if (result == Result.SERVED || result == Result.SERVED_UNTIMED) {
      region.progressNanos = now;
      region.isStalled = false;
      completionsSinceTurn = hasBacklog() ? completionsSinceTurn + 1 : 0;
    }
    resume(region);
    return hasBacklog();
  }

  /// Returns the waiters that were set aside to the queue, as far as their Region can take them.
  private void resume(RegionLoad region) {
    long room =
        region.isStalled && region.cost > 0 ? policy.limitMin() - region.cost : Long.MAX_VALUE;
    for (; room > 0 && !region.setAside.isEmpty(); room--) {
      var waiter = region.setAside.removeLast();
      setAsideCount--;
      backlogOf(waiter).putBack(waiter);
    }
    if (region.cost == 0) {
      regions.remove(region.id);
    }
  }

  private void addBrief(Permit permit) {
    endBriefPermits(permit.startNanos);
    briefPermits.add(permit);
  }

  private void endBriefPermits(long now) {
    for (var first = briefPermits.peek();
        first != null && (first.isReleased || now - first.startNanos >= limit.targetNanos());
        first = briefPermits.peek()) {
      var unused = end(briefPermits.remove(), Result.OTHER, now);
    }
  }

  /// One thread at a time runs the callbacks, so those that release at once do not recurse.
  private void dispatch() {
    var turn = nextTurn(false);
    try {
      while (turn != null) {
        turn.run();
        turn = nextTurn(true);
      }
    } finally {
      if (turn != null) {
        runLocked(() -> isDispatching = false);
      }
    }
  }

  private @Nullable Runnable nextTurn(boolean isDispatcher) {
    long now = clock.getAsLong();
    return this.<@Nullable Runnable>callLocked(() -> nextTurn(isDispatcher, now));
  }

  private @Nullable Runnable nextTurn(boolean isDispatcher, long now) {
    if (isDispatching && !isDispatcher) {
      return null;
    }
    Runnable turn = null;
    while (turn == null && hasBacklog()) {
      if (countedCost >= limit.get() && completionsSinceTurn < COMPLETIONS_PER_TURN_MAX) {
        limit.onReached(now);
        break;
      }
      turn = decide(nextBacklog().remove(now), now);
    }
    isDispatching = turn != null;
    return turn;
  }

  private Backlog nextBacklog() {
    int chosen = 0;
    for (int level = 0; level < backlogs.size(); level++) {
      if (!backlogs.get(level).isEmpty()) {
        chosen = level;
        turns[level] = (turns[level] + 1) % LOWER_SHARE;
        if (turns[level] != 0) {
          break;
        }
      }
    }
    return backlogs.get(chosen);
  }

  /// Returns the call that admits or refuses the waiter, or null if it was set aside.
  private @Nullable Runnable decide(Waiter waiter, long now) {
    var blocked = blocked(waiter.work().region());
    if (waiter.isExpired(now) || (blocked != null && setAsideCount >= policy.waitersMax())) {
      return () -> waiter.callback().accept(null);
    }
    if (blocked != null) {
      blocked.setAside.add(waiter);
      setAsideCount++;
      return null;
    }
    completionsSinceTurn = 0;
    var permit = start(waiter.work().region(), waiter.work().cost(), false, now);
    return () -> waiter.callback().accept(permit);
  }

  private void scheduleTick() {
    if (!isTickScheduled) {
      isTickScheduled = true;
      timers.accept(TICK, this::tick);
    }
  }

  private void tick() {
    long now = clock.getAsLong();
    var expired = new ArrayList<Waiter>();
    runLocked(() -> {
      endBriefPermits(now);
      for (var region : regions.values()) {
        checkProgress(region, now);
        Backlog.removeOverdue(region.setAside, now, expired::add);
      }
      setAsideCount -= expired.size();
      backlogs.forEach(backlog -> backlog.expire(now, expired::add));
      isTickScheduled = false;
      if (setAsideCount > 0 || hasBacklog()) {
        scheduleTick();
      }
    });
    dispatch();
    expired.forEach(waiter -> waiter.callback().accept(null));
  }

  private void checkProgress(RegionLoad region, long now) {
    long latency = Math.max(limit.targetNanos(), limit.latencyNanos());
    if (now - region.progressNanos >= Math.max(STALL_NANOS_MIN, STALL_LATENCIES * latency)) {
      count(region, -region.countedCost);
      region.stalls++;
      region.isStalled = true;
      region.progressNanos = now;
    }
  }

  private void runLocked(Runnable section) {
    var unused =
        callLocked(() -> {
          section.run();
          return true;
        });
  }

  /// Not for the paths that every request takes, where the lambda is a measurable cost.
  private <T extends @Nullable Object> T callLocked(Supplier<T> section) {
    lock.lock();
    try {
      return section.get();
    } finally {
      lock.unlock();
    }
  }
}
