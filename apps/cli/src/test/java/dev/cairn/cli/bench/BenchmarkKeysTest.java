package dev.cairn.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.tools.bench.keys.BenchmarkKeys;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CairnCluster(stores = 1)
@Tag("full")
final class BenchmarkKeysTest {
  private static final int KEYS = 5_000;

  @Test
  void theirDeletionReachesAWatchAndKeepsOtherKeys(CairnClient client) {
    client.txn().execute(txn -> IntStream.range(0, KEYS).forEach(i -> txn.put("bench/" + i, "v")));
    client.txn().execute(txn -> txn.put("bench0", "of the user"));
    long before = client.txn().timestamp();

    BenchmarkKeys.delete(client.txn(), ByteString.copyFromUtf8("bench/").toByteArray());

    assertThat(client.txn().snapshot().scan(Range.all()))
        .map(KeyValue::keyString)
        .containsExactly("bench0");
    try (var watch = client.watch(Range.all(), WatchOptions.from(before))) {
      for (int seen = 0; seen < KEYS; ) {
        var changes = watch.next().changes();
        assertThat(changes).allMatch(change -> change.value().isEmpty());
        seen += changes.size();
      }
    }
  }
}
