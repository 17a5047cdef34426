package dev.cairn.sim.runtime;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The discrete-event scheduler: virtual time and a queue of future events. Time advances only
/// between events.
///
/// Confined to the thread that created it, the simulation thread. That thread also runs every
/// [Fiber], so no two pieces of code ever run concurrently.
public final class World {
  private final Thread thread = Thread.currentThread();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long nowNanos;
  private long sequence;
  private long eventCount;
  private @Nullable Fiber current;

  private static final class Event implements Comparable<Event> {
    private final long atNanos;
    private final long sequence;
    private final @Nullable SimProcess owner;
    private final Runnable action;

    Event(long atNanos, long sequence, @Nullable SimProcess owner, Runnable action) {
      this.atNanos = atNanos;
      this.sequence = sequence;
      this.owner = owner;
      this.action = action;
    }

    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  /// The virtual time in nanoseconds since the start.
  public long now() {
    return nowNanos;
  }

  /// The number of events processed so far.
  public long eventCount() {
    return eventCount;
  }

  /// Schedules an action after a delay.
  public void after(long nanos, Runnable action) {
    add(null, nanos, action);
  }

  /// Schedules an action of a process. It is postponed while the process is paused, and dropped if
  /// the process is dead.
  void after(SimProcess owner, long nanos, Runnable action) {
    add(owner, nanos, action);
  }

  private void add(@Nullable SimProcess owner, long nanos, Runnable action) {
    events.add(new Event(nowNanos + Math.max(0, nanos), sequence++, owner, action));
  }

  /// The simulation thread.
  Thread thread() {
    return thread;
  }

  /// The running fiber, or null.
  @Nullable Fiber current() {
    return current;
  }

  /// The running fiber, for code that may block; throws outside a fiber.
  public Fiber fiber() {
    var fiber = current;
    if (fiber == null) {
      throw new IllegalStateException("blocking code must run on a fiber");
    }
    return fiber;
  }

  void setCurrent(@Nullable Fiber fiber) {
    current = fiber;
  }

  /// Processes events up to that virtual time.
  public void runUntil(long nanos) {
    while (!events.isEmpty() && events.peek().atNanos <= nanos) {
      process(events.poll());
    }
    nowNanos = Math.max(nowNanos, nanos);
  }

  /// Processes events until `done`; returns false if the deadline comes first.
  public boolean runUntil(BooleanSupplier done, long deadlineNanos) {
    while (!done.getAsBoolean()) {
      if (events.isEmpty() || events.peek().atNanos > deadlineNanos) {
        return false;
      }
      process(events.poll());
    }
    return true;
  }

  private void process(Event event) {
    nowNanos = event.atNanos;
    eventCount++;
    var owner = event.owner;
    if (owner == null) {
      event.action.run();
    } else if (owner.isPaused()) {
      owner.postpone(event.action);
    } else if (owner.isAlive()) {
      event.action.run();
    }
  }
}
