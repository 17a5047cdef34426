package dev.cairn.compat.data;

import static dev.cairn.compat.data.FixtureCluster.LONG_VALUE;
import static dev.cairn.compat.data.FixtureCluster.PREFIXES;
import static dev.cairn.compat.data.FixtureCluster.TS;
import static dev.cairn.compat.data.FixtureCluster.WRITTEN;
import static dev.cairn.compat.data.FixtureCluster.bytes;
import static dev.cairn.compat.data.FixtureCluster.rawKey;
import static dev.cairn.compat.data.FixtureCluster.txnKey;
import static dev.cairn.compat.data.LocalServers.ctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.metapb.StoreLabel;
import kvproto.pdpb.GetGCStateRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data directories that [FixtureWriter] wrote with each release.
@Tag("full")
final class ReleasedDataTest {
  private static final List<String> PHASES = List.of("flushed", "tail");

  static Stream<Arguments> fixtures() {
    return Releases.withFormats(Releases.ALL);
  }

  @ParameterizedTest
  @MethodSource("fixtures")
  void allDataIsReadableAndTheLevelRises(String release, RawFormat format, @TempDir Path temp)
      throws IOException {
    var root = Releases.unpack(release, "data.zip", format, temp);
    assertThat(String.join("", Releases.contents(root.resolve("store"), ".sst")))
        .contains("value of a/flushed")
        .doesNotContain("value of a/tail");
    assertThat(String.join("", Releases.contents(root.resolve("pd"), ".sst")))
        .doesNotContain("etcd value tail");
    // PD's clock is behind the writer's, so only the stored bound keeps timestamps increasing.
    try (var cluster =
        new FixtureCluster(root, format, WRITTEN, WRITTEN.plus(Duration.ofHours(2)))) {
      checkIdentity(cluster, root);
      checkSettings(cluster);
      checkSafePoints(cluster);
      for (var phase : PHASES) {
        checkEtcd(cluster, phase);
        for (var prefix : PREFIXES) {
          checkRaw(cluster, prefix + "/" + phase);
          if (cluster.hasTransactions()) {
            checkTransactions(cluster, prefix + "/" + phase);
          }
        }
      }
      assertThat(cluster.store.formatGate().active()).isEqualTo(FormatLevel.SUPPORTED);
    }
  }

  private static void checkIdentity(FixtureCluster cluster, Path root) throws IOException {
    assertThat(PdClient.await(cluster.client.pd().timestamp()))
        .isGreaterThan(Long.parseLong(Files.readString(root.resolve("last-timestamp"))));
    assertThat(PdClient.await(cluster.client.pd().allocateId()))
        .isGreaterThan(Long.parseLong(Files.readString(root.resolve("last-id"))));
    var topology = Files.readString(root.resolve("topology"));
    assertThat(topology.lines()).hasSizeGreaterThan(5);
    await()
        .pollDelay(Duration.ZERO)
        .atMost(LocalServers.TIMEOUT)
        .untilAsserted(() -> assertThat(cluster.topology()).isEqualTo(topology));
  }

  private static void checkSettings(FixtureCluster cluster) throws IOException {
    var config = new ObjectMapper().readTree(ctl(cluster.pd, "config show --json"));
    assertThat(config.findPath("max-replicas").asText()).isEqualTo("1");
    assertThat(config.findPath("merge-schedule-limit").asText()).isEqualTo("0");
    assertThat(PdClient.await(cluster.client.pd().stores(true)).getFirst().getLabelsList())
        .containsExactly(StoreLabel.newBuilder().setKey("zone").setValue("north").build());
    assertThat(cluster.store.settings().get().slowLogThreshold()).hasSeconds(7);
  }

  private static void checkSafePoints(FixtureCluster cluster) {
    var state =
        cluster
            .pdCalls()
            .getGCState(GetGCStateRequest.newBuilder().setHeader(cluster.header()).build())
            .getGcState();
    assertThat(state.getGcSafePoint()).isEqualTo(TS);
    assertThat(state.getTxnSafePoint()).isEqualTo(TS + 1);
    assertThat(state.getGcBarriersList())
        .anyMatch(
            barrier -> barrier.getBarrierId().equals("backup") && barrier.getBarrierTs() == TS + 5);
  }

  private static void checkEtcd(FixtureCluster cluster, String phase) {
    var request = RangeRequest.newBuilder().setKey(bytes("/app/" + phase));
    var latest = cluster.etcd().range(request.build()).getKvs(0);
    assertThat(latest.getValue().toStringUtf8()).isEqualTo("second etcd value " + phase);
    var first =
        cluster.etcd().range(request.setRevision(latest.getCreateRevision()).build()).getKvs(0);
    assertThat(first.getValue().toStringUtf8()).isEqualTo("first etcd value " + phase);
  }

  private static void checkRaw(FixtureCluster cluster, String name) {
    var context = cluster.context(rawKey(name));
    var expected = new ArrayList<>(List.of(pair(name + "/plain")));
    if (cluster.format.hasExpiry()) {
      expected.add(pair(name + "/ttl-day"));
      var ttl =
          cluster
              .kv()
              .rawGetKeyTTL(
                  RawGetKeyTTLRequest.newBuilder()
                      .setContext(context)
                      .setKey(rawKey(name + "/ttl-day"))
                      .build());
      assertThat(Duration.ofSeconds(ttl.getTtl()))
          .isBetween(Duration.ofHours(21), Duration.ofHours(23));
    }
    var scan =
        RawScanRequest.newBuilder()
            .setContext(context)
            .setStartKey(rawKey(name + "/"))
            .setEndKey(rawKey(name + "0"))
            .setLimit(10);
    assertThat(cluster.kv().rawScan(scan.build()).getKvsList()).isEqualTo(expected);
  }

  private static KvPair pair(String name) {
    return KvPair.newBuilder().setKey(rawKey(name)).setValue(bytes("value of " + name)).build();
  }

  private static void checkTransactions(FixtureCluster cluster, String name) {
    var versions = txnKey(name + "/versions");
    assertThat(get(cluster, versions, TS + 9).getNotFound()).isTrue();
    assertThat(get(cluster, versions, TS + 19).getValue().toStringUtf8()).isEqualTo("short");
    assertThat(get(cluster, versions, TS + 29).getValue().toStringUtf8()).isEqualTo(LONG_VALUE);
    assertThat(get(cluster, versions, TS + 39).getNotFound()).isTrue();
    assertThat(get(cluster, txnKey(name + "/aborted"), TS + 49).getNotFound()).isTrue();

    var locked = txnKey(name + "/locked");
    var lock = get(cluster, locked, TS + 59).getError().getLocked();
    assertThat(lock.getLockVersion()).isEqualTo(TS + 50);
    assertThat(lock.getPrimaryLock()).isEqualTo(locked);
    long commitTs = PdClient.await(cluster.client.pd().timestamp());
    var commit =
        CommitRequest.newBuilder()
            .setContext(cluster.context(locked))
            .addKeys(locked)
            .setStartVersion(TS + 50)
            .setCommitVersion(commitTs);
    assertThat(cluster.kv().kvCommit(commit.build()).hasError()).isFalse();
    assertThat(get(cluster, locked, commitTs).getValue().toStringUtf8()).isEqualTo(LONG_VALUE);
  }

  private static GetResponse get(FixtureCluster cluster, ByteString key, long timestamp) {
    return cluster
        .kv()
        .kvGet(
            GetRequest.newBuilder()
                .setContext(cluster.context(key))
                .setKey(key)
                .setVersion(timestamp)
                .build());
  }
}
