package dev.cairn.cli.ctl;

import static dev.cairn.cli.terminal.Exit.FAILED;
import static dev.cairn.cli.terminal.Exit.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.Range;
import dev.cairn.client.Watch;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.txn.RequestSources;
import io.grpc.MethodDescriptor;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.import_sstpb.ImportSSTGrpc;
import kvproto.import_sstpb.IngestRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the stores refuse after `ctl block` and `ctl keyspace set`.
final class StoppedAccessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static EmbeddedCluster cluster;

  @TempDir private Path dir;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String cairn(int code, String line) {
    var text = new StringWriter();
    var console = new Console(new PrintWriter(text), new PrintWriter(text));
    int exit = Main.run(console, (line + " --pd=" + cluster.pdAddresses()).split(" ", -1));
    assertThat(exit).as(text.toString()).isEqualTo(code);
    return text.toString();
  }

  private static CairnClientBuilder client(String keyspace) {
    return CairnClient.builder(cluster.pdAddresses()).timeout(TIMEOUT).keyspace(keyspace);
  }

  private static void assertEnds(Watch watch, String cause) {
    assertThatThrownBy(() -> watch.poll(TIMEOUT)).hasMessageContaining(cause);
  }

  private static <Q, R> void assertRefused(
      ClusterConnection connection, String store, MethodDescriptor<Q, R> method, Q request) {
    assertThatThrownBy(() -> Futures.getUnchecked(connection.call(store, method, request, TIMEOUT)))
        .hasMessageContaining("PERMISSION_DENIED: the keyspace 'shop' is disabled");
  }

  private static void assertImportsRefused() {
    try (var connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1)) {
      int id = PdClient.await(connection.pd().keyspace("shop")).getId();
      var key = MemComparable.encode(new byte[] {'x', 0, 0, (byte) id, 'k'});
      var route = PdClient.await(connection.regions().locate(ByteString.copyFrom(key)));
      var ingest = IngestRequest.newBuilder().setContext(route.context());
      assertRefused(connection, route.address(), ImportSSTGrpc.getIngestMethod(), ingest.build());
      var write = RestoreWriteRequest.newBuilder().setContext(route.context());
      write.getContextBuilder().setRequestSource(RequestSources.INGESTION);
      assertRefused(connection, route.address(), RestoreGrpc.getWriteMethod(), write.build());
    }
  }

  @Test
  void aDisabledKeyspaceServesOnlyCopiesAndBackups() {
    cluster.createKeyspace("shop");
    var cause = "the keyspace 'shop' is disabled";
    try (var client = client("shop").connect();
        var watch = client.watch(Range.prefix("watched"))) {
      client.txn().execute(txn -> txn.put("k", "1"));
      cairn(OK, "ctl keyspace set shop disabled");

      assertThatThrownBy(() -> client.raw().put("k", "2")).hasMessageContaining(cause);
      assertThatThrownBy(() -> client.txn().execute(txn -> txn.put("k", "2")))
          .hasMessageContaining(cause);
      assertEnds(watch, cause);
      assertImportsRefused();
      cluster.client().raw().put("k", "of another keyspace");
      try (var copier = client("shop").allowDisabledKeyspace().connect()) {
        assertThat(copier.txn().snapshot().get("k")).contains("1");
      }
      cairn(OK, "backup full --storage=" + dir);

      long store = cluster.storeIds().getFirst();
      cluster.kill(store);
      assertThat(cairn(FAILED, "ctl keyspace set shop disabled"))
          .contains("not all have confirmed");
      cluster.restart(store);
      assertThatThrownBy(() -> client.txn().snapshot().get("k")).hasMessageContaining(cause);

      cairn(OK, "ctl keyspace set shop enabled");
      assertThat(client.txn().snapshot().get("k")).contains("1");
    }
  }

  @Test
  void aBlockEndsOpenWatchesAndRefusesNewOnes() {
    var cause = "has blocked the client";
    try (var client = client("DEFAULT").name("spy").connect();
        var watch = client.watch(Range.prefix("watched"))) {
      cairn(OK, "ctl block spy@127.0.0.1");

      assertEnds(watch, cause);
      assertThatThrownBy(
              () -> {
                try (var second = client.watch(Range.prefix("watched"))) {
                  var _ = second.poll(TIMEOUT);
                }
              })
          .hasMessageContaining(cause);
    }
  }

  @Test
  void aBlockRefusesBackupsAndCanBeLiftedByTheBlockedName() {
    cairn(OK, "ctl block grpc-java-netty@127.0.0.1");
    try {
      assertThat(cairn(FAILED, "backup full --storage=" + dir)).contains("has blocked the client");
    } finally {
      cairn(OK, "ctl unblock grpc-java-netty@127.0.0.1");
    }
  }
}
