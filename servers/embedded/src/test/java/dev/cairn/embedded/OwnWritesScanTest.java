package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a transaction's scan returns does not depend on where its pages end.
@CairnCluster(stores = 1)
final class OwnWritesScanTest {
  /// More than two pages.
  private static final int KEYS = 400;

  @ParameterizedTest
  @ValueSource(strings = {"optimistic", "pessimistic", "serializable"})
  void aLoopThatMovesKeysAheadMeetsEachOnce(String kind, CairnClient client) {
    fill(client, kind);
    try (var txn = begin(client, kind)) {
      var seen = new ArrayList<String>();
      for (var job : txn.scan(Range.prefix(kind)).limit(10L * KEYS)) {
        txn.delete(job.keyString());
        txn.put(key(kind, KEYS + seen.size()), "moved");
        seen.add(job.keyString());
      }
      assertThat(seen).isEqualTo(keys(kind, 0, KEYS));
      assertThat(txn.scan(Range.prefix(kind)))
          .map(KeyValue::keyString)
          .isEqualTo(keys(kind, KEYS, 2 * KEYS));
      txn.commit();
    }
  }

  @Test
  void aReverseScanSeesEarlierWritesAndNoLaterOnes(CairnClient client) {
    fill(client, "reverse");
    try (var txn = client.txn().begin()) {
      txn.put(key("reverse", 0), "before");
      txn.delete(key("reverse", 1));
      var pairs = txn.scan(Range.prefix("reverse")).reverse().iterator();
      keys("reverse", 0, KEYS).forEach(key -> txn.put(key, "after"));
      txn.delete(key("reverse", 2));

      var values = new ArrayList<String>();
      pairs.forEachRemaining(pair -> values.add(pair.valueString()));
      assertThat(values).hasSize(KEYS - 1).endsWith("old", "before").doesNotContain("after");
    }
  }

  @Test
  void aKeyThatTheLoopLocksHasItsLatestValueInAnyPage(CairnClient client) {
    fill(client, "locked");
    try (var txn = client.txn().begin()) {
      var pairs = txn.scan(Range.prefix("locked")).limit(KEYS - 2).iterator();
      assertThat(pairs.next().keyString()).isEqualTo(key("locked", 0));
      for (int index : List.of(1, 300)) {
        client.txn().execute(other -> other.put(key("locked", index), "latest"));
        client.txn().execute(other -> other.delete(key("locked", index + 1)));
        var _ = txn.getForUpdate(key("locked", index));
        var _ = txn.getForUpdate(key("locked", index + 1));
      }

      var rest = new ArrayList<KeyValue>();
      pairs.forEachRemaining(rest::add);
      assertThat(rest)
          .hasSize(KEYS - 3)
          .map(KeyValue::keyString)
          .doesNotContain(key("locked", 2), key("locked", 301));
      assertThat(rest)
          .filteredOn(pair -> pair.valueString().equals("latest"))
          .map(KeyValue::keyString)
          .containsExactly(key("locked", 1), key("locked", 300));
    }
  }

  private static KvTransaction begin(CairnClient client, String kind) {
    return switch (kind) {
      case "pessimistic" -> client.txn().beginPessimistic();
      case "serializable" -> client.txn().beginSerializable();
      default -> client.txn().begin();
    };
  }

  private static void fill(CairnClient client, String prefix) {
    client.txn().execute(txn -> keys(prefix, 0, KEYS).forEach(key -> txn.put(key, "old")));
  }

  private static List<String> keys(String prefix, int from, int to) {
    return IntStream.range(from, to).mapToObj(index -> key(prefix, index)).toList();
  }

  private static String key(String prefix, int index) {
    return "%s/%05d".formatted(prefix, index);
  }
}
