package dev.cairn.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Tests `cairn playground`, which runs a whole cluster with one command.
final class PlaygroundIT {
  @TempDir Path home;

  @Test
  void itReportsReadyServesAndCleansUp() throws IOException {
    var temporary = Files.createDirectory(home.resolve("tmp"));
    int pdPort = FreePorts.next();
    try (var playground = playground(temporary, pdPort, List.of())) {
      playground.start();
      awaitReady(playground);
      assertThat(playground.output()).contains("127.0.0.1:" + pdPort);
      assertServesThePrintedDashboard(playground, pdPort);
      assertThat(Command.cairn(List.of("ctl", "store", "--pd=127.0.0.1:" + pdPort)).checkedOutput())
          .as("the names of the processes and logs")
          .contains("store-1");
      try (var client = CairnClient.connect("127.0.0.1:" + pdPort)) {
        assertThatThrownBy(() -> client.raw().put("session", "a", Duration.ofHours(1)))
            .hasMessageContaining("--api-version 2");
      }
      writeAndRead(pdPort);
      assertThat(playground.stop(RealCluster.DEADLINE)).isIn(0, 143);
    }
    try (var left = Files.list(temporary)) {
      assertThat(left).isEmpty();
    }
    assertThat(FreePorts.isFree(pdPort)).isTrue();
  }

  @Test
  void apiVersion2HasBothTtlAndTransactions() {
    int pdPort = FreePorts.next();
    try (var playground = playground(home, pdPort, List.of("--api-version", "2", "--stores=1"))) {
      playground.start();
      awaitReady(playground);
      try (var v1 = CairnClient.builder("127.0.0.1:" + pdPort).apiVersion(ApiVersion.V1).connect();
          var v2 = CairnClient.builder("127.0.0.1:" + pdPort).keyspace("DEFAULT").connect()) {
        v2.raw().put("session", "a", Duration.ofHours(1));
        v2.txn().execute(txn -> txn.put("account", "1"));
        assertThat(v2.raw().get("session")).contains("a");
        assertThatThrownBy(() -> v1.raw().get("session")).hasMessageContaining("name a keyspace");
        assertThatThrownBy(() -> v1.txn().snapshot().get("account"))
            .hasMessageContaining("name a keyspace");
      }
      playground.stop(RealCluster.DEADLINE);
      assertThat(playground.output()).contains("--keyspace DEFAULT greeting");
    }
  }

  @Test
  void theSuggestedCommandsReachAnotherHostOnTheDefaultPort() {
    try (var playground = playground(home, 2379, List.of("--host=127.0.0.7", "--stores=1"))) {
      playground.start();
      awaitReady(playground);
      Command.cairn(List.of("raw", "put", "--pd=127.0.0.7:2379", "greeting", "hello"))
          .assertSuccess();
      playground.awaitReady(RealCluster.DEADLINE, () -> playground.output().contains("Ctrl-C"));
      var curl =
          Pattern.compile("curl (\\S+) -d '(.*)'")
              .matcher(playground.output())
              .results()
              .findFirst()
              .orElseThrow();
      assertThat(Http.post(curl.group(1), curl.group(2)).body()).contains("hello");
      playground.stop(RealCluster.DEADLINE);
      assertThat(playground.output()).contains("raw put --pd 127.0.0.7:2379 greeting hello");
    }
  }

  @Test
  void dataSurvivesARestartWithADataDirectory() {
    var data = home.resolve("data");
    int pdPort = FreePorts.next();
    try (var playground = playground(home, pdPort, List.of("--data-dir", data.toString()))) {
      playground.start();
      awaitReady(playground);
      writeAndRead(pdPort);
      playground.stop(RealCluster.DEADLINE);
    }
    try (var playground =
        playground(home.resolve("second"), pdPort, List.of("--data-dir", data.toString()))) {
      playground.start();
      awaitReady(playground);
      try (var client = OfficialClient.connect("127.0.0.1:" + pdPort)) {
        assertThat(client.raw().get(ByteString.copyFromUtf8("hello")))
            .contains(ByteString.copyFromUtf8("world"));
      }
      playground.kill();
    }
  }

  @Tag("soak")
  @Test
  void separateProcessesServeTheDashboardToo() {
    int pdPort = FreePorts.next();
    try (var playground = playground(home, pdPort, List.of("--separate-processes", "--stores=2"))) {
      playground.start();
      try {
        awaitReady(playground);
        assertServesThePrintedDashboard(playground, pdPort);
      } finally {
        // SIGKILL would leave the servers running.
        playground.stop(RealCluster.DEADLINE);
      }
    }
  }

  @Test
  void aTidbThatExitsAtOnceStopsThePlayground() throws IOException {
    var binary = Files.writeString(home.resolve("tidb-server"), "#!/bin/sh\necho broken; exit 7\n");
    Files.setPosixFilePermissions(binary, PosixFilePermissions.fromString("rwx------"));
    var flags =
        List.of(
            "--stores=1",
            "--db.binpath=" + binary,
            "--db.port=" + FreePorts.next(),
            "--db.status-port=" + FreePorts.next());
    try (var playground = playground(home, FreePorts.next(), flags)) {
      playground.start();
      RealCluster.awaiting("the playground exits").until(() -> !playground.isAlive());
      assertThat(playground.output())
          .contains("exited with code 7: broken")
          .doesNotContain("Cairn is ready");
    }
  }

  private static void assertServesThePrintedDashboard(CairnProcess playground, int pdPort) {
    var url = "http://127.0.0.1:" + pdPort + "/dashboard/";
    assertThat(playground.output()).contains("dashboard " + url);
    var page = Http.get(url);
    page.assertOk();
    assertThat(page.body()).containsIgnoringCase("<!doctype html>");
  }

  private CairnProcess playground(Path temporary, int pdPort, List<String> more) {
    var line = new ArrayList<String>();
    line.add("playground");
    line.addAll(List.of("--pd-port", Integer.toString(pdPort)));
    line.addAll(List.of("--store-port", Integer.toString(FreePorts.nextRange(4))));
    line.addAll(List.of("--status-port", Integer.toString(FreePorts.nextRange(4))));
    line.addAll(more);
    return new CairnProcess(
        "playground",
        home.resolve(temporary.getFileName() + ".log"),
        List.of("-Xmx512m", "-Djava.io.tmpdir=" + temporary),
        line);
  }

  private static void awaitReady(CairnProcess playground) {
    RealCluster.awaiting("the playground is ready")
        .failFast(() -> assertThat(playground.isAlive()).as(playground.logTail(60)).isTrue())
        .until(() -> playground.output().matches("(?s).*Cairn is ready.*Press Ctrl-C.*"));
  }

  private static void writeAndRead(int pdPort) {
    try (var client = OfficialClient.connect("127.0.0.1:" + pdPort)) {
      client.raw().put(ByteString.copyFromUtf8("hello"), ByteString.copyFromUtf8("world"));
      assertThat(client.raw().get(ByteString.copyFromUtf8("hello")))
          .contains(ByteString.copyFromUtf8("world"));
    }
  }
}
