package dev.cairn.mvcc.concurrency;

import dev.cairn.base.bytes.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Per-key latches that serialize commands in arrival order. A command queues for all its keys
/// atomically, so latches cannot deadlock. Thread-safe.
public final class Latches {
  /// Each has one bit of a `long`. A prime spreads the keys within each map too.
  private static final int STRIPES = 61;

  private final Stripe[] stripes =
      Stream.generate(Stripe::new).limit(STRIPES).toArray(Stripe[]::new);
  private final LongAdder tickets = new LongAdder();

  /// The queues of the keys with one hash, so that commands on other keys need not wait for a lock.
  private static final class Stripe {
    final ReentrantLock lock = new ReentrantLock();
    final Map<Key, Deque<Ticket>> queues = new HashMap<>();
  }

  /// A command's position in the latch queues.
  public static final class Ticket {
    private final Collection<Key> keys;
    private final Consumer<Ticket> onAcquired;
    private final AtomicInteger pendingLatches = new AtomicInteger();
    private boolean hasPriority;

    private Ticket(Collection<Key> keys, Consumer<Ticket> onAcquired) {
      this.keys = keys;
      this.onAcquired = onAcquired;
    }

    /// Starts the command once it holds all its latches.
    public void run() {
      onAcquired.accept(this);
    }
  }

  public Latches() {}

  /// Queues for `keys`, which must be distinct. If all are free, `onAcquired` runs on this thread;
  /// otherwise a caller of [#release] runs the ticket. Either way [#release] must follow.
  public void acquire(Collection<Key> keys, Consumer<Ticket> onAcquired) {
    var ticket = new Ticket(keys, onAcquired);
    boolean free = true;
    tickets.increment();
    long locked = lock(keys);
    try {
      for (Key key : keys) {
        var queue = queuesOf(key).computeIfAbsent(key, _ -> new ArrayDeque<>(2));
        queue.addLast(ticket);
        if (queue.size() > 1) {
          ticket.pendingLatches.incrementAndGet();
          free = false;
        }
      }
    } finally {
      unlock(locked);
    }
    if (free) {
      ticket.run();
    }
  }

  /// Like [#acquire], but a command with one key passes those that have no priority and are not
  /// first in the queue. With more keys, that could deadlock.
  public void acquireWithPriority(Collection<Key> keys, Consumer<Ticket> onAcquired) {
    if (keys.size() != 1 || !tryPass(new Ticket(keys, onAcquired))) {
      acquire(keys, onAcquired);
    }
  }

  private boolean tryPass(Ticket ticket) {
    var key = ticket.keys.iterator().next();
    long locked = lock(ticket.keys);
    try {
      return tryPass(ticket, queuesOf(key).get(key));
    } finally {
      unlock(locked);
    }
  }

  private boolean tryPass(Ticket ticket, @Nullable Deque<Ticket> queue) {
    if (queue == null) {
      return false;
    }
    var ahead = new ArrayList<Ticket>();
    do {
      ahead.add(queue.removeFirst());
    } while (!queue.isEmpty() && queue.getFirst().hasPriority);
    queue.addFirst(ticket);
    ahead.reversed().forEach(queue::addFirst);
    ticket.hasPriority = true;
    ticket.pendingLatches.set(1);
    tickets.increment();
    return true;
  }

  /// Releases the latches and returns the tickets that the caller must now run.
  public List<Ticket> release(Ticket ticket) {
    var next = new ArrayList<Ticket>();
    long locked = lock(ticket.keys);
    try {
      for (Key key : ticket.keys) {
        var queues = queuesOf(key);
        var queue = queues.get(key);
        if (queue == null || queue.pollFirst() != ticket) {
          throw new IllegalStateException("latch on key " + key + " released by a non-owner");
        }
        var first = queue.peekFirst();
        if (first == null) {
          queues.remove(key);
        } else if (first.pendingLatches.decrementAndGet() == 0) {
          next.add(first);
        }
      }
    } finally {
      unlock(locked);
    }
    tickets.decrement();
    return next;
  }

  /// The number of commands that hold latches or wait for them.
  public int commandCount() {
    return tickets.intValue();
  }

  /// Locks the keys' stripes in ascending order, which rules out deadlocks, and returns their bits.
  private long lock(Collection<Key> keys) {
    long bits = 0;
    for (Key key : keys) {
      bits |= 1L << stripeOf(key);
    }
    for (long left = bits; left != 0; left &= left - 1) {
      stripes[Long.numberOfTrailingZeros(left)].lock.lock();
    }
    return bits;
  }

  private void unlock(long bits) {
    for (long left = bits; left != 0; left &= left - 1) {
      stripes[Long.numberOfTrailingZeros(left)].lock.unlock();
    }
  }

  private Map<Key, Deque<Ticket>> queuesOf(Key key) {
    return stripes[stripeOf(key)].queues;
  }

  private static int stripeOf(Key key) {
    return Math.floorMod(key.hashCode(), STRIPES);
  }
}
