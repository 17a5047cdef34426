package dev.cairn.gateway.storage;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.gateway.mapping.Reading;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The messages that wait for the writer, in bounded memory. Thread-safe.
public final class Inbox {
  /// The most that one message may weigh, and all together.
  public static final int BYTES_MAX = 32 << 20;

  /// Generous for a value with its labels, which have a limit.
  public static final int VALUE_BYTES = 2_048;

  private static final int BATCH_MESSAGES_MAX = 4_096;

  private final Semaphore room = new Semaphore(BYTES_MAX, true);
  private final BlockingQueue<Message> queue = new LinkedBlockingQueue<>();

  /// @param heldBytes what the source keeps in memory until `acknowledge`
  /// @param acknowledge runs on the writer's thread once the readings are stored; must not block
  public record Message(
      String source, List<Reading> readings, int heldBytes, Runnable acknowledge) {
    int weight() {
      long values = 1;
      for (var reading : readings) {
        values += reading.values().size();
      }
      return Math.clamp(heldBytes + values * VALUE_BYTES, 0, BYTES_MAX);
    }
  }

  /// Waits for room.
  public void put(Message message) {
    room.acquireUninterruptibly(message.weight());
    queue.add(message);
  }

  /// Returns false if there is no room within `wait`.
  public boolean offer(Message message, Duration wait) {
    return Uninterruptibles.tryAcquireUninterruptibly(room, message.weight(), wait)
        && queue.add(message);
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
