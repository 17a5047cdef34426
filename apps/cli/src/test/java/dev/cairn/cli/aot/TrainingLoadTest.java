package dev.cairn.cli.aot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.Range;
import dev.cairn.embedded.EmbeddedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class TrainingLoadTest {
  @Test
  void theTransactionsAndScansAreValid() {
    try (var cluster = EmbeddedCluster.builder().stores(1).start()) {
      var client = cluster.client();
      TrainingLoad.transact(client, 0);
      assertThat(client.txn().snapshot().scan(Range.prefix("t")).toList()).isNotEmpty();
      TrainingLoad.writeInBulk(client, 0);
      assertThat(client.raw().scan(Range.prefix("")).toList()).isNotEmpty();
    }
  }
}
