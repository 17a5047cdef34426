package dev.cairn.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterators;
import com.google.common.hash.Hashing;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.it.cluster.TestSize;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// The keys of [CommandMemoryIT]. Under both `raw/` and `txn/`, large values follow many small
/// ones, and then come long keys. In the soak tier, the large values exceed every command's heap.
final class CommandData {
  static final int SMALL_VALUES = 6_000;
  static final int LARGE_VALUES = TestSize.of(2, 160);
  static final int LONG_KEYS = TestSize.of(200, 40_000);
  static final int PAIRS = SMALL_VALUES + LARGE_VALUES + LONG_KEYS;

  /// The further versions of one small key under `txn/`, of 1 MiB each.
  static final int VERSIONS = TestSize.of(5, 1_100);

  /// Of a gateway, each of about 1 MiB.
  static final int MESSAGES = TestSize.of(4, 300);

  static final int VALUES_PER_READING = 100;

  private static final int MIB = 1 << 20;

  private CommandData() {}

  /// Its text takes the most memory: four characters for each byte, and two bytes for each of them.
  static byte[] largestValue() {
    return Arrays.copyOf("€".getBytes(UTF_8), 8 * MIB - 4_096);
  }

  static void write(CairnClient client) {
    writePairs("raw/", client.raw()::batchPut);
    writePairs(
        "txn/",
        pairs ->
            client.txn().execute(txn -> pairs.forEach(one -> txn.put(one.key(), one.value()))));
    for (int i = 0; i < VERSIONS; i++) {
      client.txn().execute(txn -> txn.put("txn/a/999".getBytes(UTF_8), new byte[MIB]));
    }
  }

  private static void writePairs(String prefix, Consumer<List<KeyValue>> write) {
    byte[] large = largestValue();
    inBatches(SMALL_VALUES, 1_000, i -> KeyValue.of(prefix + "a/" + i, "v"), write);
    inBatches(LARGE_VALUES, 1, i -> KeyValue.of((prefix + "b/" + i).getBytes(UTF_8), large), write);
    inBatches(LONG_KEYS, 100, i -> KeyValue.of(prefix + "c/" + i + "k".repeat(8_000), "v"), write);
  }

  private static void inBatches(
      int count, int batch, IntFunction<KeyValue> pair, Consumer<List<KeyValue>> write) {
    Iterators.partition(IntStream.range(0, count).mapToObj(pair).iterator(), batch)
        .forEachRemaining(write);
  }

  /// Kept messages, and the history of the device `d`, in a gateway's stored format.
  static void writeGatewayRecords(CairnClient client) {
    var message =
        """
        {"source": "mqtt", "topic": "t", "payload": "%s", "retained": false, "reason": "UNMAPPED",
         "detail": "", "badNames": [], "storedNames": [], "part": 1, "parts": 1}
        """
            .formatted(Base64.getEncoder().encodeToString(new byte[MIB]));
    var value =
        "{\"series\": {\"name\": \"v\", \"labels\": {}}, \"number\": 1}"
            + " ".repeat(MIB / VALUES_PER_READING);
    var reading = Collections.nCopies(VALUES_PER_READING, value).toString();
    int hash = Hashing.murmur3_32_fixed().hashString("d", UTF_8).asInt();
    for (int i = 1; i <= MESSAGES; i++) {
      client.raw().put("gateway/v1/kept/%016x01%016x%08x".formatted(i, i, MIB + 257), message);
      client.raw().put("gateway/v1/%08x/d\0h%016x%016x".formatted(hash, i, i), reading);
    }
  }
}
