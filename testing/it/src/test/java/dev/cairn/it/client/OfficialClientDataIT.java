package dev.cairn.it.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.load.OfficialTransaction;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Each of the two Java clients reads what the other wrote.

@Tag("full")
final class OfficialClientDataIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private final CairnClient client = CLUSTER.cluster().cairnClient().connect();

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void rawDataIsSharedWithTheOfficialClient() {
    try (var official = CLUSTER.cluster().client()) {
      client.raw().put("raw/ours", "1");
      official.raw().put(ByteString.copyFromUtf8("raw/theirs"), ByteString.copyFromUtf8("2"));
      assertThat(official.raw().get(ByteString.copyFromUtf8("raw/ours")))
          .contains(ByteString.copyFromUtf8("1"));
      assertThat(client.raw().get("raw/theirs")).contains("2");
    }
  }

  @Test
  void transactionsAreSharedWithTheOfficialClient() {
    try (var official = OfficialClient.connectTransactional(CLUSTER.cluster().pdAddresses())) {
      // The secondary lock stays, so the read must resolve it.
      new OfficialTransaction(official, official.timestamp(), Map.of("a1", "1", "a2", "2"), 60_000)
          .prewrite()
          .commitPrimary();
      client
          .txn()
          .execute(txn -> txn.put("a3", txn.get("a2").orElseThrow() + txn.get("a1").orElseThrow()));
      assertThat(official.session().createSnapshot().get("a3".getBytes(UTF_8)))
          .asString(UTF_8)
          .isEqualTo("21");
    }
  }
}
