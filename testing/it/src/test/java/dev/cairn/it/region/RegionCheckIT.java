package dev.cairn.it.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.BatchPutLoad;
import dev.cairn.store.region.DataKeys;
import java.time.Duration;
import java.util.List;
import kvproto.metapb.Region;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs `cairn ctl region --check` on many Regions: it passes a healthy cluster and names each
/// injected problem.
final class RegionCheckIT {

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3)
              .storeSettings(
                  "coprocessor.region-split-size=1MiB",
                  "raftstore.split-region-check-tick-interval=1s")
              .inProcess());

  private static final int PAIRS = 40_000;
  private static final int REGIONS_MIN = 4;
  private static final int OK = 0;
  private static final int FAILED = 1;

  @BeforeAll
  static void loadUntilSplit() {
    try (var client = CLUSTER.cluster().client();
        var load = new BatchPutLoad(client.raw(), PAIRS, 4)) {
      load.start();
      load.await(Duration.ofMinutes(5));
    }
    RealCluster.awaiting("Regions").until(() -> regions().size() >= REGIONS_MIN);
    CLUSTER.cluster().awaitReplicated();
  }

  private static List<Region> regions() {
    return CLUSTER.cluster().pdView().regions().stream().map(known -> known.getRegion()).toList();
  }

  @BeforeEach
  @AfterEach
  void startAllProcesses() {
    CLUSTER.cluster().start();
  }

  private static void assertCheckPasses() {
    var check = Ctl.checkRegions(CLUSTER.cluster());
    assertThat(check.code()).as(check.output()).isEqualTo(OK);
    assertThat(check.output())
        .contains("No problems: PD and the stores agree on ")
        .contains(", %,d pairs).".formatted(PAIRS));
  }

  @Test
  void aHealthyClusterPasses() {
    assertCheckPasses();
  }

  @Test
  void aReplicaThatHoldsAnotherValueIsNamed() {
    var cluster = CLUSTER.cluster();
    byte[] key = BatchPutLoad.keyIn(regions().get(REGIONS_MIN / 2), PAIRS);
    var victim = cluster.stores().get(2);
    long id = CLUSTER.cluster().storeId(victim);
    victim.process().stop(RealCluster.DEADLINE);
    byte[] before = overwrite(victim, key, "damaged".getBytes(UTF_8));
    cluster.start();
    // Looked up late, because Regions still split for a moment after the load.
    var region = cluster.pdView().region(com.google.protobuf.ByteString.copyFrom(key)).getRegion();

    var check = Ctl.checkRegions(cluster);
    assertThat(check.code()).as(check.output()).isEqualTo(FAILED);
    assertThat(check.output())
        .contains("Region " + region.getId() + " (")
        .contains("store %d at %s differs from the others".formatted(id, victim.address()))
        .contains("   <- differs")
        .contains("What to do: ")
        .contains("1 problem in ");
    var asJson = Ctl.checkRegions(cluster, "--json");
    assertThat(asJson.code()).isEqualTo(FAILED);
    assertThat(asJson.output())
        .contains("\"kind\" : \"data-differs\"", "\"region\" : " + region.getId())
        .contains("\"store\" : " + id);
    var another = Ctl.checkRegions(cluster, Long.toString(regions().getFirst().getId()));
    assertThat(another.code()).as(another.output()).isEqualTo(OK);

    victim.process().stop(RealCluster.DEADLINE);
    assertThat(overwrite(victim, key, before)).isEqualTo("damaged".getBytes(UTF_8));
    cluster.start();
    assertCheckPasses();
  }

  @Test
  void aStoreThatIsDownIsNamedAndTheOthersAreCompared() {
    var victim = CLUSTER.cluster().stores().get(1);
    long id = CLUSTER.cluster().storeId(victim);
    victim.process().kill();
    CLUSTER.cluster().awaitLeader(com.google.protobuf.ByteString.EMPTY);
    var check = Ctl.checkRegions(CLUSTER.cluster());
    assertThat(check.code()).as(check.output()).isEqualTo(FAILED);
    assertThat(check.output())
        .contains("store %d at %s: cannot list its peers".formatted(id, victim.address()))
        .contains("Compared the data of ");
  }

  /// Overwrites a value directly in a stopped store's engine and returns the old one.
  private static byte[] overwrite(Member stopped, byte[] key, byte[] value) {
    try (var engine = RocksEngine.open(stopped.dataDir().resolve("db"), RocksOptions.withoutWal());
        var batch = engine.batch()) {
      byte[] at = DataKeys.encode(key);
      byte[] before = engine.get(ColumnFamily.DEFAULT, at);
      assertThat(before).as("a pair to damage").isNotNull();
      batch.put(ColumnFamily.DEFAULT, at, value);
      engine.write(batch);
      engine.flush();
      return before;
    }
  }
}
