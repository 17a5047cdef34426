package dev.cairn.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests destroying a key range that spans several Regions on one store.
final class DestroyRangeTest {
  @TempDir Path root;
  private StoreCluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    cluster = new StoreCluster(root);
    start();
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures()).isEmpty();
  }

  private void start() throws IOException {
    cluster.start(1);
    await().atMost(Duration.ofSeconds(30)).until(() -> cluster.leaderStore().isPresent());
  }

  private void put(String key) {
    await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> cluster.put(1, key, "value") instanceof WriteOutcome.Applied);
  }

  private void destroy(String start, String end) throws InterruptedException {
    var done = new CountDownLatch(1);
    cluster
        .store(1)
        .destroyRange(
            new KeyRange(Key.of(start), Key.of(end)),
            error -> {
              assertThat(error).isNull();
              done.countDown();
            });
    assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void destroysKeysInsideTheRangeDurablyAndKeepsTheRest() throws IOException, InterruptedException {
    for (char first = 'a'; first <= 'e'; first++) {
      for (int i = 0; i < 100; i++) {
        put(first + "%03d".formatted(i));
      }
      cluster.engine(1).flush();
    }
    destroy("b050", "d");
    assertHolds();

    cluster.kill(1);
    start();
    assertHolds();
    put("b060");
    assertThat(cluster.get(1, "b060", false)).isPresent();
  }

  private void assertHolds() {
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreException(ReadRejectedException.class)
        .until(() -> cluster.get(1, "a000", false).isPresent());
    for (String there : new String[] {"a099", "b000", "b049", "d000", "d099", "e099"}) {
      assertThat(cluster.get(1, there, false)).as(there).isPresent();
    }
    for (String gone : new String[] {"b050", "b099", "c000", "c050", "c099"}) {
      assertThat(cluster.get(1, gone, false)).as(gone).isEmpty();
    }
  }
}
