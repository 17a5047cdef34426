package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output of `cairn ctl` on a real PD with one store.
@Tag("full")
final class ClusterViewsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir private Path dir;
  private PdServer pd;

  @BeforeEach
  void start() {
    pd = PdServer.start(SystemEnv.create(), PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
  }

  private void bootstrap() {
    try (var cluster =
        ClusterConnection.connect(List.of(pd.clientAddress()), Duration.ofSeconds(10), 1)) {
      var region =
          Region.newBuilder()
              .setId(2)
              .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
              .addPeers(Peer.newBuilder().setId(3).setStoreId(1))
              .build();
      var store = Store.newBuilder().setId(1).setAddress("h1:20160").build();
      assertThat(PdClient.await(cluster.pd().bootstrap(store, region))).isTrue();
    }
  }

  @AfterEach
  void stop() {
    pd.close();
  }

  private String ctl(int code, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as(err.toString()).isEqualTo(code);
    return code == Exit.OK ? out.toString() : err.toString();
  }

  @Test
  void membersAndClusterAreShown() {
    assertThat(ctl(Exit.OK, "health")).containsPattern("http://\\S+ +answers\n");
    assertThat(ctl(Exit.OK, "cluster")).contains("not yet: start a store");
    assertThat(ctl(Exit.FAILED, "store")).contains("please start a store first");
    bootstrap();
    assertThat(ctl(Exit.OK, "cluster"))
        .containsPattern(Long.toUnsignedString(pd.clusterId()) + " +8\\.5\\.0 +3 +20.* +not yet\n");
    assertThat(ctl(Exit.OK, "cluster", "--json")).contains("\"is_initialized\" : false");
    assertThat(ctl(Exit.OK, "min-resolved-ts")).contains("not yet reported by all stores");
  }

  @Test
  void aTimestampIsFetchedOrDecoded() {
    assertThat(ctl(Exit.OK, "tso", "395181938313123110").lines().toList().getLast())
        .isEqualTo("395181938313123110  2017-10-08T21:50:59.507Z  120102");
    assertThat(ctl(Exit.OK, "tso", "--json")).contains("\"physical\" : ");
  }

  @Test
  void regionsAreFiltered() {
    bootstrap();
    assertThat(ctl(Exit.OK, "region", "--state", "miss-peer")).containsPattern("\n2 .*stores 1");
    assertThat(ctl(Exit.OK, "region", "--top", "size", "--limit", "1")).contains("stores 1");
    assertThat(ctl(Exit.OK, "region", "--store", "7")).hasLineCount(1);
    assertThat(ctl(Exit.OK, "region", "--beside", "2")).hasLineCount(1);
    assertThat(ctl(Exit.USAGE, "region", "--state", "x")).contains("not one of miss-peer");
    assertThat(ctl(Exit.USAGE, "region", "2", "--top", "size")).contains("cannot be combined with");
  }

  @Test
  void hotRegionsAreShown() {
    bootstrap();
    assertThat(ctl(Exit.OK, "hot", "write")).startsWith("REGION  LEADER").hasLineCount(1);
    assertThat(ctl(Exit.OK, "hot", "read", "--json")).contains("\"as_leader\"");
    assertThat(ctl(Exit.OK, "hot", "store")).containsPattern("\n1 +0 +0 +0 +0\n");
    assertThat(ctl(Exit.USAGE, "hot", "cold")).contains("'cold' is not one of write, read, store");
  }

  @Test
  void rulesAreShownSetAndRemoved() throws IOException {
    bootstrap();
    assertThat(ctl(Exit.OK, "rule", "show"))
        .containsPattern("\npd +default +\\(none\\) +\\(none\\) +voter +3 +anywhere\n");
    var file = dir.resolve("rules.json");
    Files.writeString(
        file,
        """
        [{"group_id": "mine", "id": "archive", "role": "learner", "count": 1,
          "start_key": "61", "end_key": "62",
          "label_constraints": [{"key": "disk", "op": "in", "values": ["hdd"]}]}]
        """);
    ctl(Exit.OK, "rule", "set", file.toString());
    assertThat(ctl(Exit.OK, "rule", "show", "--region", "2"))
        .containsPattern("\nmine +archive +a +b +learner +1 +disk in hdd\n");
    Files.writeString(file, "{\"group_id\": \"mine\", \"id\": \"archive\", \"role\": \"king\"}");
    assertThat(ctl(Exit.FAILED, "rule", "set", file.toString()))
        .contains("role 'king' is not one of");
    Files.writeString(file, "king");
    assertThat(ctl(Exit.FAILED, "rule", "set", file.toString())).contains("rules.json is not JSON");
    ctl(Exit.OK, "rule", "remove", "mine", "archive");
    assertThat(ctl(Exit.FAILED, "rule", "remove", "mine", "archive")).contains("not found");
  }
}
