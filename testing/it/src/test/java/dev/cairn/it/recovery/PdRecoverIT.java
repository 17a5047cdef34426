package dev.cairn.it.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.tools.io.PdHttpClient;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `cairn pd-recover` on servers in this JVM.
final class PdRecoverIT {
  private static final ByteString ETCD_KEY = ByteString.copyFromUtf8("/app/key");

  private final Path home;

  PdRecoverIT(@TempDir Path home) {
    this.home = home;
  }

  private static long write(LocalCluster cluster, String keyspace) {
    try (var client = cluster.client(keyspace);
        var txn = client.txn().begin()) {
      txn.put("key", keyspace);
      return txn.commit();
    }
  }

  private static void assertWritten(LocalCluster cluster, String keyspace, long commitTs) {
    try (var client = cluster.client(keyspace)) {
      assertThat(client.txn().timestamp()).isGreaterThan(commitTs);
      assertThat(client.txn().snapshot().get("key")).contains(keyspace);
    }
  }

  private static void moveTimestampsAhead(LocalCluster cluster) {
    long ahead = (System.currentTimeMillis() + Duration.ofHours(2).toMillis()) << 18;

    var body = JsonNodeFactory.instance.objectNode().put("tso", Long.toString(ahead));
    try (var http = JsonHttpClient.local(RealCluster.DEADLINE)) {
      new PdHttpClient(List.of(cluster.pdAddresses()), http).send("POST", "/admin/reset-ts", body);
    }
  }

  private static <T> T etcd(LocalCluster cluster, Function<KVGrpc.KVBlockingStub, T> call) {
    var address = cluster.pds.getFirst().clientAddress();
    var channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
    try {
      return call.apply(KVGrpc.newBlockingStub(channel));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void threeNewMembersTakeOverFromASavedFileThatIsOlderThanTheStore() throws IOException {
    var file = home.resolve("pd.meta");
    try (var cluster = new LocalCluster(home, 3)) {
      cluster.replacePd("old");
      cluster.startStore("store");
      cluster.run(0, "ctl keyspace create shop");
      cluster.run(0, "ctl config set leader-schedule-limit 77");
      cluster.run(0, "log start --storage " + home.resolve("log"));
      etcd(cluster, kv -> kv.put(PutRequest.newBuilder().setKey(ETCD_KEY).build()));
      cluster.run(0, "ctl metadata save " + file);
      assertThat(cluster.run(1, "ctl metadata save " + file)).contains("--overwrite");
      cluster.run(0, "ctl keyspace create later");
      long shop = write(cluster, "shop");
      long later = write(cluster, "later");
      assertThat(cluster.run(1, "pd-recover")).contains("already serves cluster");

      cluster.replacePd("new");
      byte[] saved = Files.readAllBytes(file);
      var cut = Files.write(home.resolve("cut"), Arrays.copyOf(saved, saved.length - 1));
      assertThat(cluster.run(1, "pd-recover --from-file " + cut)).contains(cut + " is damaged");
      assertThat(cluster.run(0, "pd-recover --status")).contains("PD is empty");
      assertThat(cluster.run(0, "pd-recover --keyspace later=2 --from-file " + file))
          .contains("restored the metadata", "--resume");

      assertWritten(cluster, "shop", shop);
      assertWritten(cluster, "later", later);
      assertThat(cluster.run(0, "ctl config show")).containsPattern("leader-schedule-limit\\W+77");
      assertThat(cluster.run(1, "log flush")).contains("PD was recovered").doesNotContain("resume");
      assertThat(cluster.run(1, "log status"))
          .contains(home.resolve("log").toString())
          .doesNotContain("log resume");
      cluster.run(0, "log stop");
      cluster.run(0, "log start --storage " + home.resolve("new-log"));
      cluster.run(0, "log flush");
      var range = RangeRequest.newBuilder().setKey(ETCD_KEY).build();
      assertThat(etcd(cluster, kv -> kv.range(range)).getCount()).isEqualTo(1);
      assertThat(cluster.run(0, "ctl gc")).contains("pd-recover");
      cluster.run(0, "pd-recover --resume");
      assertThat(cluster.run(0, "ctl gc")).doesNotContain("pd-recover");
    }
  }

  @Test
  void aStoppedStoreWhoseDataIsAheadOfTheClockIsReadFromItsDirectoryOrReportsWhenItStarts() {
    try (var cluster = new LocalCluster(home, 1)) {
      cluster.replacePd("old");
      var store = cluster.startStore("store");
      long id = cluster.pds.getFirst().clusterId();
      moveTimestampsAhead(cluster);
      long commitTs = write(cluster, "DEFAULT");
      var fromDirectory = "pd-recover --store-dirs " + home.resolve("store");
      assertThat(cluster.run(1, fromDirectory)).contains("in use");
      store.abort();

      cluster.replacePd("from-directory");
      assertThat(cluster.run(1, "pd-recover --store-dirs " + home)).contains("not the data dir");
      assertThat(cluster.run(0, fromDirectory)).contains("highest timestamp " + commitTs);

      cluster.replacePd("with-ids");
      assertThat(cluster.run(1, "pd-recover -cluster-id " + id + " -alloc-id 1 --wait 0"))
          .contains("no store has reported");
      assertThat(cluster.run(1, "ctl store")).contains("being recovered");
      cluster.replacePd("with-ids");
      cluster.startStore("store");
      assertWritten(cluster, "DEFAULT", commitTs);
      cluster.replacePd("with-ids");
      assertThat(cluster.pds.getFirst().clusterId()).isEqualTo(id);
    }
  }

  @Test
  void aMemberThatLagsLearnsOfNewerStoresKeyspacesAndTimestamps() throws IOException {
    try (var cluster = new LocalCluster(home, 1)) {
      cluster.replacePd("pd");
      cluster.startStore("first");
      cluster.stopPd();
      try (var paths = Files.walk(home.resolve("pd"))) {
        for (var path : paths.toList()) {
          Files.copy(path, home.resolve("lagging").resolve(home.resolve("pd").relativize(path)));
        }
      }
      cluster.replacePd("pd");
      var second = cluster.startStore("second");
      cluster.run(0, "ctl keyspace create shop");
      moveTimestampsAhead(cluster);
      long commitTs = write(cluster, "shop");

      cluster.replacePd("lagging");
      assertThat(cluster.run(0, "pd-recover --from-old-member --keyspace shop=1"))
          .doesNotContain("--resume");
      assertWritten(cluster, "shop", commitTs);
      RealCluster.awaiting("PD knows the second store")
          .until(() -> cluster.run(0, "ctl store").contains(second.address().toString()));
      assertThat(cluster.startStore("third").storeId()).isGreaterThan(second.storeId());
    }
  }
}
