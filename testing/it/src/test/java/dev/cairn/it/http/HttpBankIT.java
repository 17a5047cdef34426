package dev.cairn.it.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The programs of `clients/examples/http`, and the examples of the manual.
final class HttpBankIT {

  @BeforeAll
  static void needsThePrograms() {
    for (var program : List.of("python3", "node", "curl")) {
      assumeTrue(ExternalProgram.isInstalled(program), program + " is not installed");
    }
  }

  @Test
  void theBankAndItsWatchSurviveTheLossOfAStoreAndOfAnHttpServer() {
    var address = RealCluster.freeAddress();
    try (var servers = HttpFixture.options(3).start();
        var first =
            new CairnProcess(
                "http",
                servers.home().resolve("http.log"),
                servers
                    .as("http")
                    .line("http", "--addr=" + address, "--keyspace=DEFAULT", "--timeout=60s"));
        var second = new HttpFixture(servers).httpServer("http")) {
      first.start();
      var urls = List.of("https://" + address, second.start());
      first.awaitReady(RealCluster.DEADLINE, () -> first.output().contains("serving https"));
      try (var python = bank(servers, "python3", "bank.py", urls);
          var node = bank(servers, "node", "bank.mjs", urls)) {
        var banks = List.of(python, node);
        awaitTransfers(banks);
        leaderOfTheBank(servers).kill();
        // Its requests and watches are waiting for the new leader.
        first.kill();
        awaitTransfers(banks);
        banks.forEach(bank -> bank.send("\n"));
        assertThat(banks)
            .allSatisfy(bank ->
                assertThat(bank.awaitSuccess(RealCluster.DEADLINE))
                    .contains("retrying after", "the total held"));
      }
    }
  }

  private static CairnProcess leaderOfTheBank(RealCluster cluster) {
    var leader =
        RealCluster.awaiting("the leader")
            .until(
                () ->
                    cluster
                        .pd()
                        .get("/pd/api/v1/region/key/x%00%00%00bank")
                        .json()
                        .at("/leader/store_id")
                        .asLong(),
                id -> id != 0);
    return cluster.storeAt(cluster.pdView().storeAddress(leader)).process();
  }

  private static ExternalProgram bank(
      RealCluster cluster, String program, String file, List<String> urls) {
    var builder =
        new ProcessBuilder(
            program, Path.of("../../clients/examples/http", file).toAbsolutePath().toString());
    builder.command().addAll(urls);
    var authority = cluster.authority().file("ca.pem");
    builder
        .environment()
        .putAll(
            Map.of(
                "CAIRN_TOKEN",
                new HttpFixture(cluster).createToken("inside"),
                "SSL_CERT_FILE",
                authority,
                "NODE_EXTRA_CA_CERTS",
                authority));
    return start(builder);
  }

  private static ExternalProgram start(ProcessBuilder builder) {
    builder.environment().put("no_proxy", "127.0.0.1");
    return ExternalProgram.start(builder);
  }

  private static void awaitTransfers(List<ExternalProgram> banks) {
    for (var bank : banks) {
      long done = bank.output().lines().filter(line -> line.startsWith("transfer ")).count();
      bank.awaitOutput("transfer " + (done + 20) + "\n");
    }
  }

  @Test
  void theManualsExamplesPrintWhatTheySay() throws IOException {
    var programs =
        Map.of(
            "sh",
            List.of("sh", "-ec"),
            "python",
            List.of("python3", "-c"),
            "js",
            List.of("node", "--input-type=module", "-e"));
    var examples =
        Pattern.compile("(?s)```(\\w+)\n(.*? prints ([^\n]*))\n```")
            .matcher(Files.readString(Path.of("../../docs/develop/http.md")))
            .results()
            .toList();
    assertThat(examples).hasSameSizeAs(programs.keySet());
    try (var cluster = RealCluster.withStores(1).inProcess().start();
        var server = cluster.caller().httpServer("", cluster::cairnClient)) {
      var url = server.start();
      for (var example : examples) {
        var line = new ArrayList<>(programs.get(example.group(1)));
        line.add(example.group(2).replace("http://127.0.0.1:8379", url));
        try (var program = start(new ProcessBuilder(line))) {
          assertThat(program.awaitSuccess(RealCluster.DEADLINE)).contains(example.group(3));
        }
      }
    }
  }
}
