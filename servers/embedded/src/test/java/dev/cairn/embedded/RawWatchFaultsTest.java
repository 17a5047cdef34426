package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatchOptions;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Raw watches through faults, and in the formats that have TTLs.
@Timeout(240)
@Tag("full")
final class RawWatchFaultsTest {
  private static final int KEYS = 20;

  /// The key had at least this value before PD issued the timestamp.
  private record Acknowledged(String key, int value, long timestamp) {}

  private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> newest = new HashMap<>();
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private int checked;

  @Test
  void aCopyFollowsThroughASplitAndALeaderKill() {
    try (var cluster = EmbeddedCluster.builder().apiVersion(ApiVersion.V2).start();
        var copy = new RawCopy(cluster.client(), cluster.client().watchRaw(Range.all()))) {
      var client = cluster.client();
      copy.afterChange = _ -> assertNoKeyGoesBack(copy);
      var writer =
          CompletableFuture.runAsync(() -> write(client), task -> new Thread(task).start());
      try {
        follow(copy, writer);
        cluster.splitAt("k15");
        follow(copy, writer);
        cluster.killLeader("k12");
        follow(copy, writer);
        client.raw().put("z", "0");
        client.raw().deleteRange(Range.from("y"));
      } finally {
        isStopped.set(true);
        writer.join();
      }
      var _ = copy.catchUp();
      copy.assertEqualsScan(Range.all());
      assertThat(copy.pairs).hasSize(KEYS);
    }
  }

  /// Counts up with compare-and-swap, so that a write that is applied late cannot lower a key.
  private void write(CairnClient client) {
    for (int i = 0; !isStopped.get(); i++) {
      var key = "k" + (10 + i % KEYS);
      try {
        var old = client.raw().get(key).orElse(null);
        int value = old == null ? 1 : Integer.parseInt(old) + 1;
        if (client.raw().compareAndSwap(key, old, Integer.toString(value)).swapped()) {
          acknowledged.add(new Acknowledged(key, value, client.txn().timestamp()));
        }
      } catch (UndeterminedException | UnavailableException _) {
        // The next turn reads the key again.
      }
    }
  }

  /// Follows until the checkpoint has covered some more writes, and checks its promise for each.
  private void follow(RawCopy copy, CompletableFuture<?> writer) {
    for (int target = checked + acknowledged.size() + 5 * KEYS; checked < target; ) {
      assertThat(writer).isNotDone();
      var _ = copy.step();
      long checkpoint = copy.watch.checkpoint().orElse(0);
      while (!acknowledged.isEmpty() && acknowledged.element().timestamp <= checkpoint) {
        var write = acknowledged.remove();
        assertThat(newest.getOrDefault(write.key, 0))
            .as("%s at checkpoint %d", write, checkpoint)
            .isGreaterThanOrEqualTo(write.value);
        checked++;
      }
    }
  }

  private void assertNoKeyGoesBack(RawCopy copy) {
    for (int i = 0; i < KEYS; i++) {
      var key = "k" + (10 + i);
      int value = Integer.parseInt(copy.pairs.getOrDefault(key, "0"));
      assertThat(value).as(key).isGreaterThanOrEqualTo(newest.getOrDefault(key, 0));
      newest.put(key, value);
    }
  }

  @Test
  void aPutHasItsExpiryAndAnImageHasNoExpiredKey() {
    try (var cluster = EmbeddedCluster.builder().stores(1).ttl(true).start();
        var live = new RawCopy(cluster.client(), cluster.client().watchRaw(Range.all()))) {
      var client = cluster.client();
      var raw = client.raw();
      raw.put("brief", "1", Duration.ofSeconds(1));
      raw.put("lasting", "2", Duration.ofDays(1));
      raw.put("permanent", "3");

      var puts = live.catchUp().stream().map(RawChange.Put.class::cast).toList();

      assertThat(puts).hasToString("[brief=1, lasting=2, permanent=3]");
      var inADay = Instant.now().plus(Duration.ofDays(1));
      assertThat(puts.get(1).expiry().orElseThrow())
          .isBetween(inADay.minusSeconds(300), inADay.plusSeconds(300));
      assertThat(puts.get(2).expiry()).isEmpty();
      while (raw.get("brief").isPresent()) {
        var _ = live.step();
      }
      var snapshot = RawWatchOptions.fromNow().withSnapshot();
      try (var copy = new RawCopy(client, client.watchRaw(Range.all(), snapshot))) {
        var image = (RawChange.Image) copy.catchUp().getFirst();
        assertThat(image).hasToString("['', unbounded) is [lasting=2, permanent=3]");
        assertThat(image.pairs().getFirst().expiry()).isEqualTo(puts.get(1).expiry());
      }
    }
  }
}
