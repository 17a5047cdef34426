package dev.cairn.it.raw;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.common.util.Pair;
import org.tikv.shade.com.google.protobuf.ByteString;

/// The official client ingests pairs into a cluster of three stores.
final class BulkLoadIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final int PAIRS = 20_000;

  private static ByteString shaded(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void ingestedPairsAreReadable() {
    var pairs = new ArrayList<Pair<ByteString, ByteString>>();
    for (int i = 0; i < PAIRS; i++) {
      pairs.add(Pair.create(shaded("k%06d".formatted(i)), shaded("v".repeat(100) + i)));
    }
    try (var client = CLUSTER.cluster().client()) {
      client.raw().ingest(pairs);
      assertThat(client.raw().get(shaded("k000000"))).contains(shaded("v".repeat(100) + 0));
      assertThat(client.raw().scan(shaded("k"), shaded("l"))).hasSize(PAIRS);
    }
  }
}
