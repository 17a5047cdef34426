package dev.cairn.it.http;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.client.error.RejectedException;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.GoExamples;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.tools.io.PdHttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Follows docs/operate/incidents.md on a cluster with TLS and roles.
final class IncidentIT {
  private static final String BLOCKED = "an administrator has blocked the client";
  private static final Duration PAUSE = Duration.ofMillis(50);

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          HttpFixture.options(1, "viewer", "reader", "writer", "inside", "mixed", "app"));

  private final HttpFixture cluster = new HttpFixture(CLUSTER.cluster());
  private final Path home = CLUSTER.cluster().home();

  /// Waits for a row in one table of `cairn ctl clients`.
  private JsonNode awaitRow(String table, Predicate<JsonNode> isWanted) {
    return awaiting("a row in " + table)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () ->
                PdHttpClient.parse(
                        cluster.run("viewer", "ctl", "clients", "--json").checkedOutput())
                    .path(table)
                    .valueStream()
                    .filter(isWanted)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private void awaitLoad(String client, String measure) {
    awaitRow(
        "load",
        row -> row.path("client").asText().equals(client) && row.path(measure).asDouble() > 0);
  }

  private static CompletableFuture<Void> inBackground(Runnable work) {
    return CompletableFuture.runAsync(work, task -> Thread.ofPlatform().daemon().start(task));
  }

  @Test
  void aLockOfClientGoDegradesTheClusterUntilItsTransactionIsAborted() {
    GoExamples.build(Path.of("src/test/go/holder.go").toAbsolutePath().toString(), home);
    var program = home.resolve("holder").toString();
    try (var holder =
            ExternalProgram.start(
                program, cluster.servers().pdAddresses(), home.toString(), "writer");
        var victim = cluster.servers().as("admin").client().connect()) {
      holder.send("order/1\n");
      holder.awaitOutput("order/1 is locked");
      var write =
          inBackground(
              () -> victim.retry(() -> victim.txn().execute(txn -> txn.put("order/1", "ok"))));

      var lock = awaitRow("locks", row -> row.path("blockingMillis").asLong() >= 15_000);
      var transaction = lock.path("transaction").asText();
      var status = cluster.run("viewer", "status");
      assertThat(status.code()).isEqualTo(1);
      assertThat(status.output())
          .contains("degraded", "Transaction " + transaction + " of the client 'writer'");
      assertThat(cluster.admin("ctl", "clients"))
          .containsPattern(transaction + " +writer +\\d+s +\\[\\w+] order/1 +\\d+s +\\d+ +admin");
      assertThat(cluster.run("viewer", "ctl", "abort", transaction).output())
          .contains("permission denied");
      assertThat(write).isNotDone();

      assertThat(cluster.admin("ctl", "abort", transaction)).contains("is aborted");
      write.join();
      holder.send("commit\n");
      holder.awaitOutput("was aborted by an administrator");
      assertThat(victim.txn().snapshot().get("order/1")).contains("ok");
      assertThat(cluster.run("admin", "ctl", "abort", transaction).output())
          .contains("nothing was aborted");
      awaiting("the warning is gone")
          .until(() -> !cluster.run("viewer", "status").output().contains("blocking others"));

      cluster.admin("ctl", "block", "writer");
      holder.send("order/2\n");
      holder.awaitOutput(BLOCKED + " 'writer'");
      awaitAudit("request abort of transaction " + transaction);
    }
  }

  private void awaitAudit(String route) {
    awaiting("the audit log has " + route)
        .until(() ->
            Files.readString(cluster.servers().stores().getFirst().auditLog())
                .lines()
                .map(PdHttpClient::parse)
                .anyMatch(line ->
                    line.path("name").asText().equals("admin")
                        && line.path("route").asText().equals(route)));
  }

  @Test
  void theWritersOfAHotKeyAreFoundAndBlocked() {
    try (var client = cluster.servers().as("inside").client().connect()) {
      var writers = new ArrayList<CompletableFuture<Void>>();
      for (int i = 0; i < 3; i++) {
        writers.add(
            inBackground(() -> {
              while (true) {
                client
                    .txn()
                    .executePessimistic(txn -> {
                      txn.put("counter", "1");
                      LockSupport.parkNanos(PAUSE.toNanos());
                    });
              }
            }));
      }
      var key = awaitRow("contended", row -> row.at("/key/text").asText().endsWith("counter"));
      assertThat(key.path("clients")).map(JsonNode::asText).containsExactly("inside");

      assertThat(cluster.run("viewer", "ctl", "block", "inside").output())
          .contains("permission denied");
      cluster.admin("ctl", "block", "inside");
      writers.forEach(writer -> assertThatThrownBy(writer::join).hasMessageContaining(BLOCKED));
      assertThatThrownBy(() -> client.raw().put("raw", "1"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining(BLOCKED);

      cluster.admin("ctl", "unblock", "inside");
      client.txn().execute(txn -> txn.put("counter", "2"));
      awaitAudit("block client inside");
      awaitAudit("unblock client inside");
    }
  }

  @Test
  void aWriterMayDeleteAPrefixAndAnAdminMayUndoThat() {
    cluster.admin("txn", "put", "old/1", "v");
    var deletion = cluster.run("mixed", "txn", "delete", "--prefix", "old/");
    assertThat(deletion.output()).contains("permission denied");
    var time =
        cluster
            .run("app", "txn", "delete", "--prefix", "old/")
            .checkedOutput()
            .replaceAll("(?s).*--at (\\d+).*", "$1");

    assertThat(cluster.run("app", "undo", "--prefix", "old/", "--yes", "--at", time).output())
        .contains("permission denied");
    cluster.admin("undo", "--prefix", "old/", "--yes", "--at", time);
    assertThat(cluster.admin("txn", "get", "old/1")).startsWith("v");
  }

  @Test
  void aScannerBehindTheHttpServerIsFoundAndBlocked() {
    cluster.admin("txn", "put", "item/1", "v");
    try (var server = cluster.httpServer("http");
        var http = cluster.servers().as("reader").http(RealCluster.DEADLINE)) {
      var url = server.start() + "/v1/txn/scan";
      var scans =
          inBackground(() -> {
            var response = new Http.Response(200, "");
            while (response.status() == 200) {
              LockSupport.parkNanos(PAUSE.toNanos());
              response = http.send("POST", url, "{\"prefix\": \"item/\"}");
            }
            assertThat(response.body()).contains(BLOCKED + " 'reader'");
          });
      awaitLoad("reader", "scannedKeys");

      assertThat(cluster.admin("ctl", "block", "reader")).doesNotContain("warning");
      scans.join();
      assertThat(cluster.admin("ctl", "clients")).containsPattern("Blocked clients: .*reader");
      awaitLoad("reader", "rejections");
      assertThat(cluster.admin("ctl", "block", "raeder")).contains("check its spelling");
    }
  }
}
