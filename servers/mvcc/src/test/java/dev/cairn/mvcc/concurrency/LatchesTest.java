package dev.cairn.mvcc.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LatchesTest {
  private static final int KEYS = 6;

  private final Latches latches = new Latches();
  private final AtomicIntegerArray holders = new AtomicIntegerArray(KEYS);

  @Test
  void concurrentCommandsOnOverlappingKeysExcludeEachOtherAndAllRun() {
    try (var threads = Executors.newFixedThreadPool(4)) {
      IntStream.range(0, 10_000)
          .mapToObj(seed -> CompletableFuture.runAsync(() -> runCommand(seed), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertThat(latches.commandCount()).isZero();
  }

  private void runCommand(int seed) {
    var numbers = new Random(seed).ints(1 + seed % 3, 0, KEYS).distinct().boxed().toList();
    var acquired = new CompletableFuture<Latches.Ticket>();
    latches.acquireWithPriority(
        numbers.stream().map(i -> Key.of("k" + i)).toList(), acquired::complete);
    var ticket = acquired.join();
    int most = numbers.stream().mapToInt(holders::incrementAndGet).max().orElseThrow();
    numbers.forEach(holders::decrementAndGet);
    latches.release(ticket).forEach(Latches.Ticket::run);
    assertThat(most).isOne();
  }
}
