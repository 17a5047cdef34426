package dev.cairn.it.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.Load;
import dev.cairn.it.load.OfficialBank;
import dev.cairn.it.load.OfficialTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Raw puts, transactions over two Regions, and optionally bank transfers, all by the official
/// client. Each number is written once, so a later write cannot hide the loss of an earlier one.
final class UpgradeLoad extends Load {
  private static final long LOCK_TTL_MILLIS = 3_000;

  private final OfficialClient rawClient;
  private final OfficialClient txnClient;
  private final @Nullable OfficialBank bank;
  private final Queue<Integer> puts = new ConcurrentLinkedQueue<>();
  private final Queue<Integer> transactions = new ConcurrentLinkedQueue<>();
  private final int writesPerProgress;

  /// At full speed. The transfers also leave old versions for GC to delete.
  static UpgradeLoad withBank(RealCluster cluster) {
    return new UpgradeLoad(cluster, Duration.ZERO, 50, true);
  }

  /// A few writes of each kind per second, without transfers.
  static UpgradeLoad paced(RealCluster cluster) {
    return new UpgradeLoad(cluster, Duration.ofMillis(300), 8, false);
  }

  private UpgradeLoad(RealCluster cluster, Duration pause, int writesPerProgress, boolean hasBank) {
    this.writesPerProgress = writesPerProgress;
    txnClient = OfficialClient.connectTransactional(cluster.pdAddresses());
    txnClient
        .session()
        .splitRegionAndScatter(Stream.of("g", "n", "t").map(key -> key.getBytes(UTF_8)).toList());
    cluster.awaitReplicated();
    rawClient = OfficialClient.connect(cluster.pdAddresses());
    bank = hasBank ? new OfficialBank(txnClient, List.of("a", "g", "n", "t")) : null;
    if (bank != null) {
      bank.start();
    }
    addWrites(
        "raw puts",
        pause,
        puts,
        number -> rawClient.raw().put(rawKey(number), ByteString.copyFromUtf8(value(number))));
    addWrites(
        "transactions",
        pause,
        transactions,
        number ->
            new OfficialTransaction(
                    txnClient, txnClient.timestamp(), txnPairs(number), LOCK_TTL_MILLIS)
                .prewrite()
                .commit());
    start();
  }

  private void addWrites(
      String kind, Duration pause, Queue<Integer> acknowledged, IntConsumer write) {
    var next = new AtomicInteger();
    add(
        kind,
        pause,
        () -> {
          int number = next.getAndIncrement();
          // A write that is not acknowledged may or may not have happened.
          if (attempt(kind, () -> write.accept(number))) {
            acknowledged.add(number);
          }
        });
  }

  private static ByteString rawKey(int number) {
    return ByteString.copyFromUtf8("cipv".charAt(number % 4) + "/raw/" + number);
  }

  private static Map<String, String> txnPairs(int number) {
    return Map.of("b/txn/" + number, value(number), "u/txn/" + number, value(number));
  }

  private static String value(int number) {
    return "value " + number;
  }

  void awaitProgress() {
    awaitMore("raw puts", writesPerProgress);
    awaitMore("transactions", writesPerProgress);
    if (bank != null) {
      bank.awaitProgress();
    }
  }

  /// Stops writing, and checks the bank's total.
  void stopAndCheck() {
    stop();
    check();
    if (bank != null) {
      bank.stopAndCheck();
    }
  }

  /// Reads every acknowledged write from a cluster, with new clients.
  void verify(RealCluster cluster) {
    try (var raw = OfficialClient.connect(cluster.pdAddresses());
        var txn = OfficialClient.connectTransactional(cluster.pdAddresses());
        var reader = txn.session().createKVClient()) {
      for (int number : puts) {
        assertThat(raw.raw().get(rawKey(number)).map(ByteString::toStringUtf8))
            .contains(value(number));
      }
      for (int number : transactions) {
        long now = txn.timestamp();
        txnPairs(number)
            .forEach((key, value) ->
                assertThat(reader.get(ByteString.copyFromUtf8(key), now).toStringUtf8())
                    .as(key)
                    .isEqualTo(value));
      }
    }
  }

  @Override
  public void close() {
    if (bank != null) {
      bank.close();
    }
    stop();
    rawClient.close();
    txnClient.close();
  }

  @Override
  public String toString() {
    return super.toString() + (bank == null ? "" : "; bank: " + bank);
  }
}
