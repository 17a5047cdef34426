package dev.cairn.gateway.storage;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The messages that wait for the writer, in bounded memory. Thread-safe.
public final class Inbox {
  /// The most that one message may weigh, and all together.
  public static final int BYTES_MAX = 32 << 20;

  /// Generous for a value with its labels, which have a limit.
  public static final int VALUE_BYTES = 2_048;

  private static final int BATCH_MESSAGES_MAX = 4_096;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

  private final Semaphore room = new Semaphore(BYTES_MAX, true);
  private final BlockingQueue<Message> queue = new LinkedBlockingQueue<>();

  private final GatewayClock clock;

  /// @param weight its estimated memory
  /// @param acknowledge runs on the writer's thread once the content is stored; must not block
  public record Message(
      String source, Supplier<Content> content, int weight, Runnable acknowledge) {
    /// `heldBytes` is what the source keeps in memory until `acknowledge`.
    public static Message of(String source, Content content, int heldBytes, Runnable acknowledge) {
      int weight = Math.clamp(heldBytes + (1L + content.valueCount()) * VALUE_BYTES, 0, BYTES_MAX);
      return new Message(source, () -> content, weight, acknowledge);
    }
  }

  public Inbox(GatewayClock clock) {
    this.clock = clock;
  }

  /// Waits for room.
  public void put(Message message) {
    room.acquireUninterruptibly(message.weight());
    queue.add(message);
  }

  /// Puts a message that has just arrived. `decode` takes the time of that. If the cluster's time
  /// is not known yet, the writer calls it again.
  public void put(
      String source, Function<Instant, Content> decode, int heldBytes, Runnable acknowledge) {
    long arrived = clock.monotonicNanos();
    if (clock.isKnown()) {
      put(Message.of(source, decode.apply(clock.nextArrival()), heldBytes, acknowledge));
    } else {
      int weight = Message.of(source, decode.apply(clock.now()), heldBytes, acknowledge).weight;
      put(new Message(source, () -> decode.apply(clock.at(arrived)), weight, acknowledge));
    }
  }

  /// Returns false if there is no room within `wait`.
  public boolean offer(Message message, Duration wait) {
    return Uninterruptibles.tryAcquireUninterruptibly(room, message.weight(), wait)
        && queue.add(message);
  }

  /// Waits until all that was put is acknowledged, and returns false if that takes too long.
  public boolean drain() {
    if (!Uninterruptibles.tryAcquireUninterruptibly(room, BYTES_MAX, DRAIN_TIMEOUT)) {
      return false;
    }
    room.release(BYTES_MAX);
    return true;
  }

  /// Whether a source is waiting for room.
  public boolean isFull() {
    return room.hasQueuedThreads();
  }

  public int usedBytes() {
    return BYTES_MAX - room.availablePermits();
  }

  /// The next messages, or none after `wait`. They count until [#acknowledge].
  List<Message> take(Duration wait) throws InterruptedException {
    var batch = new ArrayList<Message>();
    var first = queue.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
    if (first != null) {
      batch.add(first);
      queue.drainTo(batch, BATCH_MESSAGES_MAX);
    }
    return batch;
  }

  void acknowledge(Message message) {
    message.acknowledge.run();
    room.release(message.weight());
  }
}
