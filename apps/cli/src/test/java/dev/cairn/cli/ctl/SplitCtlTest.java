package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The bounds that `cairn ctl split` leaves, on a PD and a store in this process.
@Tag("full")
@Timeout(180)
final class SplitCtlTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);

  @TempDir private Path dir;
  private PdServer pd;
  private StoreServer store;

  @BeforeEach
  void start() {
    var env = SystemEnv.create();
    pd = PdServer.start(env, PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
    store =
        StoreServer.start(
            env,
            StoreServerConfig.DEFAULT
                .withAddresses(ANY_PORT, ANY_PORT)
                .withPdEndpoints(List.of(pd.clientAddress()))
                .withDataDir(dir.resolve("store")));
  }

  @AfterEach
  void stop() {
    store.close();
    pd.close();
  }

  private String ctl(int code, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", pd.clientAddress()));
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    assertThat(Main.run(new Console(writer, writer), line.toArray(String[]::new)))
        .as("%s", output)
        .isEqualTo(code);
    return output.toString();
  }

  /// Waits until PD knows all Regions of every split.
  private NavigableSet<Key> bounds() throws IOException {
    JsonNode regions;
    do {
      regions = new ObjectMapper().readTree(ctl(Exit.OK, "region", "--json")).path("regions");
    } while (!keys(regions, "start_key").equals(keys(regions, "end_key")));
    return new TreeSet<>(keys(regions, "start_key").tailSet(Key.EMPTY, false));
  }

  private static NavigableSet<Key> keys(JsonNode regions, String field) {
    var keys = new TreeSet<Key>();
    regions.forEach(one -> keys.add(Key.of(HexFormat.of().parseHex(one.path(field).asText()))));
    return keys;
  }

  private static Key encoded(String key) {
    return Key.of(MemComparable.encode(Key.of(key).bytes()));
  }

  private static boolean decodes(Key bound) {
    return MemComparable.isEncoded(bound.bytes());
  }

  private void assertInDecodableRegions(String... keys) throws IOException {
    var bounds = bounds();
    for (var key : keys) {
      assertThat(bounds.headSet(encoded(key), true).reversed().stream().limit(1))
          .allMatch(SplitCtlTest::decodes);
      assertThat(bounds.tailSet(encoded(key), false).stream().limit(1))
          .allMatch(SplitCtlTest::decodes);
    }
  }

  @Test
  void partsLeaveTransactionalKeysInDecodableRegions() throws IOException {
    assertThat(ctl(Exit.OK, "split", "--parts", "16")).doesNotContain("warning");
    ctl(Exit.OK, "split", "--parts", "7", "--from", "user/", "--to", "user0");
    assertThat(bounds()).hasSize(15 + 6).allMatch(SplitCtlTest::decodes);

    assertThat(
            ctl(Exit.OK, "split", "--parts", "2", "--from", "customers/0", "--to", "customers/8"))
        .contains("warning", "--txn");
    assertThat(bounds()).contains(Key.of("customers/4"));
    assertInDecodableRegions("a", "customer", "customers/4", "d");
  }

  @Test
  void namedKeysKeepTheirMeaningAndUndecodableOnesCanBeRepaired() throws IOException {
    assertThat(ctl(Exit.OK, "split", "--txn", "t")).doesNotContain("warning");
    ctl(Exit.OK, "split", "--txn", "--parts", "2", "--from", "customers/0", "--to", "customers/8");
    ctl(Exit.OK, "split", "--txn", "--keyspace", "1", "k");
    assertThat(ctl(Exit.OK, "split", "--repair")).contains("nothing to repair");
    assertThat(ctl(Exit.OK, "region", "--undecodable")).hasLineCount(1);

    assertThat(ctl(Exit.OK, "split", "m")).contains("warning", "\"m\"", "--repair");
    assertThat(bounds())
        .containsExactly(encoded("customers/4"), Key.of("m"), encoded("t"), encoded("x\0\0\1k"));
    assertThat(ctl(Exit.OK, "region", "--undecodable")).hasLineCount(3);

    ctl(Exit.OK, "split", "--repair");
    assertInDecodableRegions("d", "lzzz", "m", "s");
    assertThat(ctl(Exit.USAGE, "split", "--repair", "m")).contains("takes no keys");
  }
}
