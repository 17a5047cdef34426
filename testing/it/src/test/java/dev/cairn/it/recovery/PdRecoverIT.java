package dev.cairn.it.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `cairn pd-recover` on servers in this JVM.
final class PdRecoverIT {
  private static final ByteString ETCD_KEY = ByteString.copyFromUtf8("/app/key");

  @TempDir private Path home;
  @AutoClose private RealCluster cluster;

  private void startPd(int members) {
    cluster =
        RealCluster.withStores(0)
            .pds(members)
            .replicas(1)
            .apiV2()
            .storeSettings(
                "storage.reserve-space=0B",
                "raftstore.raft-base-tick-interval=100ms",
                "raftstore.raft-store-max-leader-lease=800ms",
                "raftstore.pd-store-heartbeat-tick-interval=500ms",
                "raft-engine.target-file-size=1MiB")
            .inProcess()
            .start();
  }

  private void stopPd() {
    cluster.pds().forEach(pd -> pd.process().stop(RealCluster.DEADLINE));
  }

  /// Does not wait for the stores, which a PD in recovery does not serve.
  private void restartPd() {
    stopPd();
    cluster.pds().forEach(pd -> pd.process().start());
    cluster.pds().forEach(pd -> pd.process().server(PdServer.class));
  }

  private void replacePdWithEmptyOne() {
    stopPd();
    cluster.pds().forEach(Member::wipe);
    restartPd();
  }

  /// Returns once the store serves.
  private static StoreServer start(Member store) {
    store.process().runInProcess();
    store.process().start();
    return store.process().server(StoreServer.class);
  }

  private long clusterId() {
    return cluster.pd().process().server(PdServer.class).clusterId();
  }

  private CairnClient client(String keyspace) {
    return cluster.cairnClient().apiVersion(ApiVersion.V2).keyspace(keyspace).connect();
  }

  /// Runs a command that must exit with `code`, and returns its output.
  private String run(int code, String line) {
    var command = cluster.cairn(line.split(" ", -1));
    assertThat(command.code()).as("%s: %s", line, command.output()).isEqualTo(code);
    return command.output();
  }

  private long write(String keyspace) {
    try (var client = client(keyspace);
        var txn = client.txn().begin()) {
      txn.put("key", keyspace);
      return txn.commit();
    }
  }

  private void assertWritten(String keyspace, long commitTs) {
    try (var client = client(keyspace)) {
      assertThat(client.txn().timestamp()).isGreaterThan(commitTs);
      assertThat(client.txn().snapshot().get("key")).contains(keyspace);
    }
  }

  private void moveTimestampsAhead() {
    long ahead = (System.currentTimeMillis() + Duration.ofHours(2).toMillis()) << 18;

    cluster.pd().post("/pd/api/v1/admin/reset-ts", "{\"tso\": \"" + ahead + "\"}").assertOk();
  }

  private String tokenId(String list, String name) {
    var row = run(0, list).lines().filter(line -> line.contains(name)).findAny().orElseThrow();
    return row.substring(0, row.indexOf(' '));
  }

  private KVGrpc.KVBlockingStub etcd() {
    // A channel from before a restart of PD may still be backing off.
    cluster.channels().forget(cluster.pd().address());
    return KVGrpc.newBlockingStub(cluster.channels().to(cluster.pd().address()));
  }

  @Test
  void threeNewMembersTakeOverFromASavedFileThatIsOlderThanTheStore() throws IOException {
    var file = home.resolve("pd.meta");
    startPd(3);
    start(cluster.addStore("store"));
    run(0, "ctl keyspace create shop");
    run(0, "ctl config set leader-schedule-limit 77");
    run(0, "log start --storage " + home.resolve("log"));
    etcd().put(PutRequest.newBuilder().setKey(ETCD_KEY).build());
    run(0, "token create former");
    run(0, "token create current");
    run(0, "ctl metadata save " + file);
    run(0, "token revoke " + tokenId("token list", "former"));
    assertThat(run(1, "ctl metadata save " + file)).contains("--overwrite");
    run(0, "ctl keyspace create later");
    long shop = write("shop");
    long later = write("later");
    assertThat(run(1, "pd-recover")).contains("already serves cluster");

    replacePdWithEmptyOne();
    byte[] saved = Files.readAllBytes(file);
    var cut = Files.write(home.resolve("cut"), Arrays.copyOf(saved, saved.length - 1));
    assertThat(run(1, "pd-recover --from-file " + cut)).contains(cut + " is damaged");
    assertThat(run(0, "pd-recover --status")).contains("PD is empty");
    assertThat(run(0, "pd-recover --keyspace later=2 --from-file " + file))
        .contains("restored the metadata", "--resume");

    assertWritten("shop", shop);
    assertWritten("later", later);
    assertThat(run(0, "ctl config show")).containsPattern("leader-schedule-limit\\W+77");
    assertThat(run(1, "log flush")).contains("PD was recovered").doesNotContain("resume");
    assertThat(run(1, "log status"))
        .contains(home.resolve("log").toString())
        .doesNotContain("log resume");
    run(0, "log stop");
    run(0, "log start --storage " + home.resolve("new-log"));
    run(0, "log flush");
    var range = RangeRequest.newBuilder().setKey(ETCD_KEY).build();
    assertThat(etcd().range(range).getCount()).isEqualTo(1);
    assertThat(run(0, "token list")).doesNotContain("former", "current");
    run(0, "token enable " + tokenId("token list --disabled", "current"));
    assertThat(run(0, "token list")).contains("current").doesNotContain("former");
    assertThat(run(0, "ctl gc")).contains("pd-recover");
    run(0, "pd-recover --resume");
    assertThat(run(0, "ctl gc")).doesNotContain("pd-recover");
  }

  @Test
  void aStoppedStoreWhoseDataIsAheadOfTheClockIsReadFromItsDirectoryOrReportsWhenItStarts() {
    startPd(1);
    var store = cluster.addStore("store");
    start(store);
    long id = clusterId();
    moveTimestampsAhead();
    long commitTs = write("DEFAULT");
    var fromDirectory = "pd-recover --store-dirs " + store.dataDir();
    assertThat(run(1, fromDirectory)).contains("in use");
    store.process().kill();

    replacePdWithEmptyOne();
    assertThat(run(1, "pd-recover --store-dirs " + home)).contains("not the data dir");
    assertThat(run(0, fromDirectory)).contains("highest timestamp " + commitTs);

    replacePdWithEmptyOne();
    assertThat(run(1, "pd-recover -cluster-id " + id + " -alloc-id 1 --wait 0"))
        .contains("no store has reported");
    assertThat(run(1, "ctl store")).contains("being recovered");
    restartPd();
    start(store);
    assertWritten("DEFAULT", commitTs);
    restartPd();
    assertThat(clusterId()).isEqualTo(id);
  }

  @Test
  void aMemberThatLagsLearnsOfNewerStoresKeyspacesAndTimestamps() throws IOException {
    startPd(1);
    start(cluster.addStore("first"));
    stopPd();
    var data = cluster.pd().dataDir();
    var lagging = cluster.home().resolve("lagging");
    try (var paths = Files.walk(data)) {
      for (var path : paths.toList()) {
        Files.copy(path, lagging.resolve(data.relativize(path)));
      }
    }
    restartPd();
    var second = start(cluster.addStore("second"));
    run(0, "ctl keyspace create shop");
    moveTimestampsAhead();
    long commitTs = write("shop");

    stopPd();
    cluster.pd().wipe();
    Files.move(lagging, data);
    restartPd();
    assertThat(run(0, "pd-recover --from-old-member --keyspace shop=1")).contains("--resume");
    run(0, "pd-recover --resume");
    assertWritten("shop", commitTs);
    RealCluster.awaiting("PD knows the second store")
        .until(() -> run(0, "ctl store").contains(second.address().toString()));
    assertThat(start(cluster.addStore("third")).storeId()).isGreaterThan(second.storeId());
  }
}
