package dev.cairn.mvcc.concurrency;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Queues transactions that wait for a lock, oldest first. A woken waiter runs its request again.
///
/// | event | effect on the key's queue |
/// |---|---|
/// | the lock is released | wakes one waiter, or all if the lock was shared; the holder is now unknown |
/// | a woken request ends, except with a write conflict | wakes the next, which gets the lock or finds its holder |
/// | a request finds the key locked | all waiters now wait for that holder |
/// | the holder stays unknown for [#WAKE_UP_DELAY] | wakes further waiters, twice as many each time |
/// | a caller's last wait for a hot key times out | sheds the request |
///
/// A wait that would close a cycle fails with a deadlock. This class detects cycles within the
/// store; a [DeadlockListener] detects those across stores.
///
/// Thread-safe.
public final class WaiterManager {
  /// The longest wait of one request; afterwards the client can check whether the holder is alive.
  public static final Duration WAIT_TIMEOUT_MAX = Duration.ofSeconds(1);

  /// How long a client has to come back for the lock after a write conflict.
  private static final Duration WAKE_UP_DELAY = Duration.ofMillis(20);

  /// A longer queue reports its waits for a new holder only if that keeps the lock for
  /// [#WAKE_UP_DELAY], as it does in a deadlock.
  private static final int EAGER_DETECTION_WAITERS_MAX = 8;

  /// A waiter with less time left is woken only if all others are as late. Its caller may be unable
  /// to commit in time; otherwise it asks again and regains its place.
  private static final Duration TIME_LEFT_MIN = Duration.ofMillis(125);

  /// How long after a release a queue is trusted to know its key's lock. A leader change, for
  /// example, removes locks unnoticed.
  private static final Duration JOIN_WINDOW = Duration.ofMillis(100);

  /// A key is hot if its lock was released this often while its queue was never empty, and last
  /// within [#HOT_KEY_WINDOW].
  private static final int HOT_KEY_RELEASES_MIN = 8;

  private static final Duration HOT_KEY_WINDOW = Duration.ofMillis(300);

  private final Loop timers;
  private final Clock clock;
  private final WaitForGraph graph;
  private final DeadlockListener deadlockListener;
  private final Map<Key, LockQueue> queues = new TreeMap<>();
  private long arrivals;

  /// Spares commits the monitor while nothing waits.
  private volatile boolean hasWaiters;

  /// Timeouts run on `timers`.
  public WaiterManager(Loop timers, Clock clock, DeadlockListener deadlockListener) {
    this.timers = timers;
    this.clock = clock;
    this.graph = new WaitForGraph(clock, WAIT_TIMEOUT_MAX);
    this.deadlockListener = deadlockListener;
  }

  /// An edge of the wait-for graph.
  ///
  /// @param waiter start ts of the waiting transaction
  /// @param holder start ts of the transaction that has locked `key`
  /// @param isFirstLock whether the waiter holds no lock yet, and so cannot be part of a cycle
  /// @param tag the waiting request's `resource_group_tag`, by which TiDB finds its statement
  public record Edge(long waiter, long holder, Key key, boolean isFirstLock, ByteString tag) {
    /// Ignores the tag.
    private boolean isSameWait(Edge other) {
      return waiter == other.waiter && holder == other.holder && key.equals(other.key);
    }
  }

  /// Receives, in order, every wait that could be part of a deadlock, and calls
  /// [WaiterManager#abortDeadlocked] if it finds a cycle. Called under a lock: must not block or
  /// call back synchronously.
  public interface DeadlockListener {
    /// No cross-store detection.
    DeadlockListener NONE =
        new DeadlockListener() {
          @Override
          public void onWaitStart(Edge edge) {}

          @Override
          public void onWaitEnd(Edge edge) {}
        };

    void onWaitStart(Edge edge);

    void onWaitEnd(Edge edge);
  }

  /// The lock that blocks the transaction `startTs`. See [Edge] for the other components.
  public record Wait(long startTs, Key key, LockInfo lock, boolean isFirstLock, ByteString tag) {}

  /// A request that waits. Each wait ends with exactly one call of an `on` method, which must not
  /// block.
  public interface Request {
    /// When its time for waits ends.
    long waitDeadlineNanos();

    /// Whether its caller may give up soon after that, without releasing a lock that it has got.
    boolean isLastWait();

    /// Whether it is a last wait that should end with an error if its key is hot.
    boolean canBeShed();

    /// The lock may be free.
    void onWakeUp(Key key);

    /// The wait has timed out or was cancelled. `lock` is the last one seen on the key.
    void onTimeout(LockInfo lock);

    /// Its last wait has ended because too many others wait for the key.
    void onShed();

    void onDeadlock(List<Edge> cycle);
  }

  private static final class Waiter {
    private final Wait cause;
    private final long arrival;
    private final Request request;
    private LockInfo lock;

    /// What deadlock detection knows of this wait.
    private List<Edge> reported = List.of();

    private Loop.@Nullable Timer timer;

    Waiter(Wait cause, long arrival, Request request) {
      this.cause = cause;
      this.arrival = arrival;
      this.request = request;
      this.lock = cause.lock;
    }

    boolean waitsForSharedLock() {
      return lock.getSharedLockInfosCount() > 0;
    }

    List<Edge> edges() {
      var holders = waitsForSharedLock() ? lock.getSharedLockInfosList() : List.of(lock);
      return holders.stream()
          .map(holder ->
              new Edge(
                  cause.startTs, holder.getLockVersion(), cause.key, cause.isFirstLock, cause.tag))
          .toList();
    }
  }

  /// The waiters of one key. Guarded by the manager.
  private final class LockQueue {
    private final Key key;
    private final NavigableSet<Waiter> waiters =
        new TreeSet<>(
            Comparator.<Waiter, Long>comparing(
                    waiter -> waiter.cause.startTs, Long::compareUnsigned)
                .thenComparingLong(waiter -> waiter.arrival));

    /// Calls to requests, which are made once the monitor is released.
    private final List<Runnable> callbacks = new ArrayList<>();

    private boolean isHolderKnown = true;

    /// The highest start ts that was woken since the last release.
    private long youngestWoken;

    private long releases;
    private @Nullable Long releasedNanos;
    private Loop.@Nullable Timer delay;

    LockQueue(Key key) {
      this.key = key;
    }

    void add(Waiter waiter) {
      waiters.add(waiter);
      long nanos = Math.max(1, waiter.request.waitDeadlineNanos() - clock.monotonicNanos());
      waiter.timer =
          timers.schedule(
              Duration.ofNanos(nanos), () -> update(key, queue -> queue.onDeadline(waiter)));
      if (isHolderKnown) {
        report(waiter);
      }
    }

    @Nullable LockInfo recentExclusiveLock() {
      var waiter = waiters.first();
      return wasReleasedWithin(JOIN_WINDOW) && !waiter.waitsForSharedLock() ? waiter.lock : null;
    }

    private boolean wasReleasedWithin(Duration window) {
      return releasedNanos != null && clock.monotonicNanos() - releasedNanos < window.toNanos();
    }

    boolean mayHaveTurn(long startTs) {
      return !isHolderKnown && !Timestamps.isAfter(startTs, youngestWoken);
    }

    void onHolderFound(Waiter finder) {
      isHolderKnown = true;
      for (var waiter : List.copyOf(waiters)) {
        // It may be able to share the lock, or be a duplicate of the holder's request.
        if (finder.waitsForSharedLock() || waiter.cause.startTs == finder.lock.getLockVersion()) {
          wake(waiter);
        } else {
          waiter.lock = finder.lock;
        }
      }
      if (waiters.size() <= EAGER_DETECTION_WAITERS_MAX) {
        List.copyOf(waiters).forEach(this::report);
      }
    }

    void onRelease() {
      isHolderKnown = false;
      youngestWoken = 0;
      releases++;
      releasedNanos = clock.monotonicNanos();
      boolean wasShared = false;
      for (var waiter : waiters) {
        withdraw(waiter);
        wasShared |= waiter.waitsForSharedLock();
      }
      wakeNext(wasShared ? waiters.size() : 1);
      startDelay(1);
    }

    private void startDelay(int count) {
      cancel(delay);
      delay = timers.schedule(WAKE_UP_DELAY, () -> update(key, queue -> queue.afterDelay(count)));
    }

    private void afterDelay(int count) {
      if (isHolderKnown) {
        List.copyOf(waiters).forEach(this::report);
      } else {
        wakeNext(count);
        startDelay(Math.min(2 * count, waiters.size()));
      }
    }

    void wakeNext(int count) {
      for (int i = 0; i < count && !isHolderKnown && !waiters.isEmpty(); i++) {
        wake(next());
      }
    }

    private Waiter next() {
      long now = clock.monotonicNanos();
      for (var waiter : waiters) {
        if (waiter.request.waitDeadlineNanos() - now > TIME_LEFT_MIN.toNanos()) {
          return waiter;
        }
      }
      return waiters.first().request.isLastWait()
          ? Collections.max(
              waiters, Comparator.comparingLong(waiter -> waiter.request.waitDeadlineNanos() - now))
          : waiters.first();
    }

    private void wake(Waiter waiter) {
      youngestWoken = Timestamps.max(youngestWoken, waiter.cause.startTs);
      end(waiter, () -> waiter.request.onWakeUp(key));
    }

    /// After a timeout the client would ask again, and could get the lock as its caller gives up.
    private void onDeadline(Waiter waiter) {
      boolean isHot = releases >= HOT_KEY_RELEASES_MIN && wasReleasedWithin(HOT_KEY_WINDOW);
      if (isHot && waiter.request.canBeShed()) {
        end(waiter, waiter.request::onShed);
      } else {
        timeOut(waiter);
      }
    }

    /// Clients do not check the holder of a lock that has just changed hands.
    void timeOut(Waiter waiter) {
      var lock = waiter.lock.toBuilder();
      if (releasedNanos != null) {
        long millis = Duration.ofNanos(clock.monotonicNanos() - releasedNanos).toMillis();
        lock.setDurationToLastUpdateMs(Math.max(1, millis));
      }
      end(waiter, () -> waiter.request.onTimeout(lock.build()));
    }

    /// Adds all edges of a wait to the graph, or ends the wait if one would close a cycle.
    private void report(Waiter waiter) {
      if (waiter.cause.isFirstLock || !waiter.reported.isEmpty()) {
        return;
      }
      var edges = waiter.edges();
      for (int i = 0; i < edges.size(); i++) {
        var cycle = graph.add(edges.get(i));
        if (!cycle.isEmpty()) {
          edges.subList(0, i).forEach(graph::remove);
          end(waiter, () -> waiter.request.onDeadlock(cycle));
          return;
        }
      }
      waiter.reported = edges;
      edges.forEach(deadlockListener::onWaitStart);
    }

    private void withdraw(Waiter waiter) {
      if (!waiter.reported.isEmpty()) {
        waiter.reported.forEach(graph::remove);
        waiter.reported.forEach(deadlockListener::onWaitEnd);
        waiter.reported = List.of();
      }
    }

    List<Waiter> waitersOf(long startTs) {
      return waiters.stream().filter(waiter -> waiter.cause.startTs == startTs).toList();
    }

    /// Does nothing if the wait has already ended.
    void end(Waiter waiter, Runnable callback) {
      if (waiters.remove(waiter)) {
        withdraw(waiter);
        cancel(waiter.timer);
        callbacks.add(callback);
      }
    }
  }

  private static void cancel(Loop.@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }

  /// Changes the key's queue, if it has one.
  private void update(Key key, Consumer<LockQueue> change) {
    List<Runnable> callbacks;
    synchronized (this) {
      var queue = queues.get(key);
      if (queue == null) {
        return;
      }
      change.accept(queue);
      callbacks = endUpdate(queue);
    }
    callbacks.forEach(Runnable::run);
  }

  private List<Runnable> endUpdate(LockQueue queue) {
    if (queue.waiters.isEmpty()) {
      queues.remove(queue.key);
      cancel(queue.delay);
    }
    hasWaiters = !queues.isEmpty();
    var callbacks = List.copyOf(queue.callbacks);
    queue.callbacks.clear();
    return callbacks;
  }

  /// Registers a wait. The caller holds the key's latch.
  public void await(Wait wait, Request request) {
    List<Runnable> callbacks;
    synchronized (this) {
      var queue = queues.computeIfAbsent(wait.key, LockQueue::new);
      var waiter = new Waiter(wait, arrivals++, request);
      if (!queue.isHolderKnown) {
        queue.onHolderFound(waiter);
      }
      queue.add(waiter);
      callbacks = endUpdate(queue);
    }
    callbacks.forEach(Runnable::run);
  }

  /// Adds a request that has not run yet to a moving queue. That keeps a crowd of requests away
  /// from the latch, which the holder needs for its commit, and saves the lock for a woken client
  /// that is coming back. Returns false if the request must run.
  ///
  /// @param waitFor gives the request's wait for an exclusive lock, or null if it must run
  public boolean tryJoin(
      Collection<Key> keys, Function<LockInfo, @Nullable Wait> waitFor, Request request) {
    if (!hasWaiters || keys.size() != 1) {
      return false;
    }
    List<Runnable> callbacks;
    synchronized (this) {
      var queue = queues.get(keys.iterator().next());
      var lock = queue == null ? null : queue.recentExclusiveLock();
      var wait = lock == null ? null : waitFor.apply(lock);
      if (queue == null || wait == null || queue.mayHaveTurn(wait.startTs)) {
        return false;
      }
      queue.add(new Waiter(wait, arrivals++, request));
      callbacks = endUpdate(queue);
    }
    callbacks.forEach(Runnable::run);
    return true;
  }

  /// Reports released locks. The caller holds their latches.
  public void onReleased(List<Key> keys) {
    for (int i = 0; hasWaiters && i < keys.size(); i++) {
      update(keys.get(i), LockQueue::onRelease);
    }
  }

  /// Passes on the turn of a request that was woken for `key`.
  public void wakeNext(Key key) {
    update(key, queue -> queue.wakeNext(1));
  }

  /// Ends the waits of a transaction that no longer wants these locks.
  public void cancelWaits(long startTs, Collection<Key> keys) {
    for (Key key : keys) {
      update(key, queue -> queue.waitersOf(startTs).forEach(queue::timeOut));
    }
  }

  /// Aborts the first wait of a cycle found across stores, if that wait is still active.
  public void abortDeadlocked(List<Edge> cycle) {
    var victim = cycle.getFirst();
    update(
        victim.key(),
        queue -> {
          for (var waiter : queue.waitersOf(victim.waiter())) {
            if (waiter.reported.stream().anyMatch(victim::isSameWait)) {
              queue.end(waiter, () -> waiter.request.onDeadlock(cycle));
            }
          }
        });
  }

  /// The current waits for known holders.
  public synchronized List<Edge> edges() {
    return queues.values().stream()
        .filter(queue -> queue.isHolderKnown)
        .flatMap(queue -> queue.waiters.stream())
        .flatMap(waiter -> waiter.edges().stream())
        .toList();
  }
}
