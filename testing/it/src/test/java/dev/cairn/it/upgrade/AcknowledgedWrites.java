package dev.cairn.it.upgrade;

import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/// Makes numbered writes on a thread of its own and remembers which were acknowledged. Each number
/// is written once, so a later write cannot hide the loss of an earlier one.
final class AcknowledgedWrites implements AutoCloseable {
  /// @param pause between two writes
  /// @param progress the number of writes for which [#awaitProgress] waits
  record Pace(Duration pause, int progress) {}

  private final Pace pace;
  private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private volatile boolean stopping;

  AcknowledgedWrites(Pace pace, IntConsumer write) {
    this.pace = pace;
    thread.execute(() -> run(write));
  }

  private void run(IntConsumer write) {
    for (int number = 0; !stopping; number++) {
      try {
        write.accept(number);
        acknowledged.add(number);
      } catch (RuntimeException failed) {
        // Not acknowledged, so it may or may not have happened.
        failures.add(failed.toString());
      }
      LockSupport.parkNanos(pace.pause().toNanos());
    }
  }

  void awaitProgress() {
    int target = acknowledged.size() + pace.progress();
    RealCluster.awaiting("more writes after " + this).until(() -> acknowledged.size() >= target);
  }

  List<Integer> acknowledged() {
    return List.copyOf(acknowledged);
  }

  @Override
  public void close() {
    stopping = true;
    thread.close();
  }

  @Override
  public String toString() {
    return "%d acknowledged, %d failed %s"
        .formatted(acknowledged.size(), failures.size(), failures.stream().limit(3).toList());
  }
}
