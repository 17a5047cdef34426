package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.StoreStats;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `cairn ctl store` on a real PD with stores that only register: store 1 has a Region, store
/// 4 has none.
@Tag("full")
final class StoreCtlTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path dir;
  private PdServer pd;

  /// Ports that accept PD's probes and never answer.
  private final Map<Long, ServerSocket> ports = new TreeMap<>();

  @BeforeEach
  void start() throws IOException {
    for (long id : List.of(1L, 4L)) {
      ports.put(id, new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1")));
    }
    var config =
        PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0").with("replication.max-replicas", "1");
    pd = PdServer.start(SystemEnv.create(), config);
    try (var cluster =
        ClusterConnection.connect(List.of(pd.clientAddress()), Duration.ofSeconds(10), 1)) {
      var region =
          Region.newBuilder()
              .setId(2)
              .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
              .addPeers(Peer.newBuilder().setId(3).setStoreId(1))
              .build();
      var _ = PdClient.await(cluster.pd().bootstrap(store(1), region));
      var _ = PdClient.await(cluster.pd().putStore(store(4)));
      for (long id : List.of(1L, 4L)) {
        var stats = StoreStats.newBuilder().setStoreId(id).build();
        var _ = PdClient.await(cluster.pd().storeHeartbeat(stats, null));
      }
    }
  }

  private Store store(long id) {
    return Store.newBuilder().setId(id).setAddress(address(id)).build();
  }

  private String address(long store) {
    return "127.0.0.1:" + ports.get(store).getLocalPort();
  }

  @AfterEach
  void stop() throws IOException {
    pd.close();
    for (var port : ports.values()) {
      port.close();
    }
  }

  private String store(int code, String... arguments) {
    return ctl(code, "store " + String.join(" ", arguments));
  }

  private String ctl(int code, String arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments.strip().split(" ", -1)));
    line.addAll(List.of("--pd", pd.clientAddress()));
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as(err.toString()).isEqualTo(code);
    return code == Exit.OK ? out.toString() : err.toString();
  }

  @Test
  void aStoreDeletionCanBeCancelled() {
    assertThat(store(Exit.OK, "delete", "1"))
        .startsWith("store 1 is going offline with 1 Regions left to move; stop it when");
    assertThat(store(Exit.OK, "1")).contains("Offline");
    assertThat(store(Exit.OK, "cancel-delete", "1"))
        .startsWith("store 1 is no longer being removed");
    assertThat(store(Exit.OK, "--state", "up")).contains(address(1)).contains(address(4));
    assertThat(store(Exit.OK, "delete", "1", "--force"))
        .startsWith("store 1 is marked as destroyed");
    assertThat(store(Exit.FAILED, "cancel-delete", "1"))
        .startsWith("cairn: PD rejected the request: store 1 has been physically destroyed")
        .hasLineCount(1);
    assertThat(store(Exit.FAILED, "delete", "4")).contains("add a store first");
    assertThat(store(Exit.FAILED, "delete", "9")).contains("store 9 not found");
    assertThat(store(Exit.OK, "remove-tombstone")).startsWith("Remove tombstone successfully.");
  }

  @Test
  void aDeletionThatCannotFinishIsRefusedOrExplained() {
    var _ = store(Exit.OK, "label", "4", "engine=tiflash");
    assertThat(store(Exit.FAILED, "delete", "1")).contains("placement rule pd/default");
    var _ = store(Exit.OK, "delete", "1", "--force");
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          String shown;
          do {
            shown = store(Exit.OK, "1");
          } while (!shown.contains("store 1: its removal cannot finish: for Region 2"));
        });
    assertThat(store(Exit.OK, "1", "--json")).contains("\"removal_blocked\" : \"");
  }

  @Test
  void labelsWeightsAndLimitsAreSet() {
    assertThat(store(Exit.OK, "label", "4", "zone=a", "rack=7")).contains("rack=7,zone=a");
    assertThat(store(Exit.OK, "label", "4", "--remove", "rack"))
        .contains("zone=a")
        .doesNotContain("rack");
    assertThat(store(Exit.OK, "weight", "4", "2", "3", "--json"))
        .contains("\"leader_weight\" : 2")
        .contains("\"region_weight\" : 3");
    assertThat(store(Exit.OK, "limit", "all", "60").lines())
        .containsExactly(
            "STORE  ADD-PEER/MIN  REMOVE-PEER/MIN",
            "1      60            60",
            "4      60            60");
    assertThat(store(Exit.OK, "limit", "4", "5", "add-peer").lines().toList().getLast())
        .isEqualTo("4      5             60");
    assertThat(store(Exit.FAILED, "limit", "4", "5", "x"))
        .contains("must be one of add-peer, remove-peer");
    assertThat(store(Exit.USAGE, "limit", "every", "5"))
        .contains("'every' is not a store ID or name");
    assertThat(store(Exit.FAILED, "limit", "zone=b", "7"))
        .contains("no store has the label zone=b");
    assertThat(store(Exit.OK, "limit", "zone=a", "7").lines().toList().getLast())
        .isEqualTo("4      7             7");
    assertThat(store(Exit.OK, "limit", "4", "9", "--for", "600").lines().toList().getLast())
        .isEqualTo("4      9             9");
    assertThat(store(Exit.OK, "limit", "4", "9", "--for", "0").lines().toList().getLast())
        .isEqualTo("4      7             7");
  }

  @Test
  void aNameIsShownBesideTheIdAndAcceptedInItsPlace() {
    var _ = store(Exit.OK, "label", "1", "name=s1");
    assertThat(store(Exit.OK, "s1").lines())
        .satisfiesExactly(
            header -> assertThat(header).startsWith("ID  ADDRESS").endsWith("SLOW-SCORE  NAME"),
            row -> assertThat(row).startsWith("1 ").endsWith(" s1"));
    assertThat(store(Exit.OK, "weight", "s1", "2", "2")).startsWith("store 1 (s1) has leader");
    assertThat(store(Exit.OK, "limit", "s1", "7")).containsPattern("\n1 +7 +7 +s1");
    assertThat(ctl(Exit.OK, "region --store s1")).containsPattern("stores 1 .* 1=s1");
    assertThat(ctl(Exit.OK, "format-level")).containsPattern("\nstore +1 .* s1");
    var _ = ctl(Exit.OK, "scheduler add evict-leader-scheduler s1");
    assertThat(ctl(Exit.OK, "scheduler list")).containsPattern("evict-leader-scheduler .*\"1\"");
    var _ = ctl(Exit.OK, "scheduler remove evict-leader-scheduler s1");
    assertThat(ctl(Exit.OK, "scheduler list")).doesNotContain("evict-leader-scheduler");
    assertThat(ctl(Exit.USAGE, "operator add add-peer s1 4")).contains("'s1' is not a Region ID");
    for (var line :
        List.of(
            "store s9",
            "store delete s9",
            "region --store s9",
            "operator add add-peer 2 s9",
            "transfer-region-leader 2 s9",
            "config show --store s9",
            "compact --store s9",
            "unsafe-recovery 4,s9")) {
      assertThat(ctl(Exit.USAGE, line)).contains("'s9' is not a store ID or name");
    }
    for (var line :
        List.of(
            "config set --store s9 log.level info", "scheduler add evict-leader-scheduler s9")) {
      assertThat(ctl(Exit.FAILED, line)).contains("'s9' is not a store ID or name");
    }
  }

  @Test
  void aNameThatTwoStoresShareIsRefusedUntilOneIsATombstone() {
    var _ = store(Exit.OK, "label", "1", "name=s1");
    var _ = store(Exit.OK, "label", "4", "name=s1");
    assertThat(store(Exit.USAGE, "delete", "s1")).contains("give one of their IDs: 1 (");
    var _ = store(Exit.OK, "delete", "4", "--force");
    Confirmation.await(
        "the removal",
        Duration.ofMinutes(1),
        () -> store(Exit.OK, "4").contains("Tombstone") ? "" : "store 4 is no tombstone");
    assertThat(store(Exit.OK, "s1")).contains(address(1));
  }
}
