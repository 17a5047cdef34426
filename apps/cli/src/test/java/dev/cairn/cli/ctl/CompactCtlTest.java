package dev.cairn.cli.ctl;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cairn ctl compact`, on a PD and a store in this process.
@Timeout(180)
final class CompactCtlTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final int VALUE_BYTES = 100_000;

  @TempDir private Path dir;

  @Test
  void badInputIsRefusedBeforeConnecting() {
    assertThat(run(Exit.USAGE, "compact", "--cf", "data")).contains("unknown column family 'data'");
    assertThat(run(Exit.USAGE, "compact", "-f", "b", "-t", "a"))
        .contains("--from must be less than --to");
    assertThat(run(Exit.USAGE, "compact", "-c", "raft", "-f", "a")).contains("takes no range");
    assertThat(run(Exit.USAGE, "compact", "--db", "raft")).contains("--db must be kv");
    assertThat(run(Exit.USAGE, "compact", "--threads", "0")).contains("between 1 and 64");
    assertThat(run(Exit.USAGE, "compact", "-b", "all")).contains("default, skip or force");
    assertThat(run(Exit.USAGE, "compact", "--keyspace", "-1")).contains("--keyspace must be");
    assertThat(run(Exit.USAGE, "--host", "127.0.0.1:1", "compact", "--store", "1"))
        .contains("either --store or --host");
  }

  @Test
  @Tag("full")
  void itFreesTheSpaceOfADeletedRangeAndReportsTheSizes() throws IOException {
    var env = SystemEnv.create();
    try (var pd = PdServer.start(env, PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
        var store = StoreServer.start(env, storeConfig(pd));
        var client =
            CairnClient.builder(pd.clientAddress())
                .timeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .circuitBreaker(CircuitBreakerPolicy.DISABLED)
                .connect()) {
      var random = new Random(1);
      for (int i = 10; i < 50; i++) {
        var value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.raw().put(("k" + i).getBytes(US_ASCII), value);
      }
      String address = pd.clientAddress();
      assertThat(run(Exit.OK, "compact", "--pd", address))
          .containsPattern("default +0.0 MiB +3.8 MiB")
          .contains("lock", "write");

      client.raw().deleteRange(Range.of("k10", "k20"));
      var elsewhere = compactDefault(address, "--from", "x", "--to", "y");
      assertThat(elsewhere.path("after_bytes").asLong()).isGreaterThan(40L * VALUE_BYTES);
      var here = compactDefault(address, "--from", "k10", "--to", "k20");
      assertThat(here.path("before_bytes").asLong()).isGreaterThan(40L * VALUE_BYTES);
      assertThat(here.path("after_bytes").asLong()).isBetween(30L * VALUE_BYTES, 31L * VALUE_BYTES);
      assertThat(client.raw().get("k19")).isEmpty();
      assertThat(client.raw().get("k20".getBytes(US_ASCII))).isPresent();

      assertThat(
              run(
                  Exit.OK,
                  "--host",
                  store.address().toString(),
                  "compact",
                  "-c",
                  "raft",
                  "--pd",
                  address))
          .contains("raft");
      assertThat(run(Exit.FAILED, "compact", "--store", "999", "--pd", address))
          .contains("the cluster has no store 999");
    }
  }

  private StoreServerConfig storeConfig(PdServer pd) {
    return StoreServerConfig.DEFAULT
        .withAddresses(ANY_PORT, ANY_PORT)
        .withPdEndpoints(List.of(pd.clientAddress()))
        .withDataDir(dir.resolve("store"));
  }

  private static JsonNode compactDefault(String pd, String... range) throws IOException {
    var line = new ArrayList<>(List.of("compact", "--json", "--cf", "default", "--pd", pd));
    line.addAll(List.of(range));
    String output = run(Exit.OK, line.toArray(String[]::new));
    return new ObjectMapper().readTree(output.substring(output.indexOf('['))).path(0);
  }

  private static String run(int code, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    assertThat(Main.run(new Console(writer, writer), line.toArray(String[]::new)))
        .as("%s", output)
        .isEqualTo(code);
    return output.toString();
  }
}
