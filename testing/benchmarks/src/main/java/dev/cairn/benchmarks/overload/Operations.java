package dev.cairn.benchmarks.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.benchmarks.harness.Load;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// The calls of the scenarios.
public final class Operations {
  static final int SEATS = 5;
  static final Range TAKEN_SEATS = Range.prefix("seat/");

  private static final int KEYS = 50_000;
  private static final int LOADED_PER_BATCH = 1000;

  private Operations() {}

  /// Writes the pairs that [#scan] reads.
  public static void load(CairnClient client) {
    for (int first = 0; first < KEYS; first += LOADED_PER_BATCH) {
      var pairs =
          IntStream.range(first, first + LOADED_PER_BATCH)
              .mapToObj(i -> KeyValue.of(("r" + i).getBytes(UTF_8), value(256)));
      client.raw().batchPut(pairs.toList());
    }
  }

  /// One call of a mix: 40% gets, 30% puts, 20% transfers and 10% scans.
  public static void mixed(CairnClient client) {
    switch (ThreadLocalRandom.current().nextInt(10)) {
      case 0 -> scan(client);
      case 1, 2 -> transfer(client);
      case 3, 4, 5 -> put(client);
      default -> Load.expectValue(client.raw().get(key("r").getBytes(UTF_8)));
    }
  }

  static void put(CairnClient client) {
    client.raw().put(key("w").getBytes(UTF_8), value(1024));
  }

  static void putLarge(CairnClient client) {
    client.raw().put(key("w").getBytes(UTF_8), value(80 * 1024));
  }

  static void scan(CairnClient client) {
    var range = Range.prefix("r" + ThreadLocalRandom.current().nextInt(1, 5));
    var _ = client.raw().scanKeys(range).limit(200).toList();
  }

  static void transfer(CairnClient client) {
    client
        .txn()
        .execute(txn -> {
          add(txn, key("a"), -1);
          add(txn, key("b"), 1);
        });
  }

  static void increment(CairnClient client) {
    client.txn().execute(txn -> add(txn, "counter", 1));
  }

  static void incrementLocked(CairnClient client) {
    client.txn().executePessimistic(txn -> add(txn, "locked-counter", 1));
  }

  /// The manual's example of a serializable transaction. Each thread is one guest.
  static void takeSeat(CairnClient client) {
    long guest = Thread.currentThread().threadId();
    client
        .txn()
        .executeSerializable(txn -> {
          if (txn.scan(TAKEN_SEATS).toList().size() < SEATS) {
            txn.put("seat/" + guest, "taken");
          }
        });
  }

  private static void add(KvTransaction txn, String key, int amount) {
    txn.put(key, Long.toString(txn.get(key).map(Long::parseLong).orElse(0L) + amount));
  }

  private static String key(String prefix) {
    return prefix + ThreadLocalRandom.current().nextInt(KEYS);
  }

  private static byte[] value(int size) {
    var bytes = new byte[size];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }
}
