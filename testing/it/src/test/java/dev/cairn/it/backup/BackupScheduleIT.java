package dev.cairn.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ObjectArrays;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A schedule goes on through a PD failover and the loss of the store that runs it, and its storage
/// alone restores another cluster to a time.
@Tag("soak")
final class BackupScheduleIT {
  private static final int VALUE_BYTES = 1024;
  private static final int VALUES = 16;

  @Test
  void inADirectory(@TempDir Path directory) throws IOException {
    run(new DirectoryDestination(directory));
  }

  @Test
  void inS3(@TempDir Path directory) throws IOException {
    try (var s3 = new S3Destination(directory)) {
      run(s3);
    }
  }

  /// The second name of the server stands for a mirror, which has the same bucket and catalog.
  @Test
  void anotherEndpointGetsANewLogAndBackup(@TempDir Path directory) throws IOException {
    try (var s3 = new S3Destination(directory);
        var cluster = RealCluster.withStores(1).inProcess().start()) {
      var set = "backup schedule set --wait";
      cairn(cluster, set, "--storage", s3.fullUrl());
      var log = awaitStatus(cluster, "/backups", "1").at("/log/storage");

      cairn(cluster, set, "--storage", s3.fullUrl().replace("127.0.0.1", "localhost"));

      var status = awaitStatus(cluster, "/state", "ok");
      assertThat(status.at("/log/storage")).isNotEqualTo(log);
      assertThat(status.path("backups").asInt()).isEqualTo(2);
    }
  }

  private static void run(Destination destination) {
    long middle;
    try (var source = RealCluster.withStores(3).pds(3).inProcess().start()) {
      middle = backUp(source, destination);
    }
    try (var target = RealCluster.withStores(1).inProcess().start()) {
      // PD may move a leader at that time, which leaves a gap of raw data.
      withStorage(target, destination, "restore point --allow-incomplete --to=" + middle);
      try (var client = target.cairnClient().connect()) {
        assertThat(client.txn().snapshot().get("state")).contains("middle");
        assertThat(client.raw().get("raw" + (VALUES - 1))).isPresent();
      }
    }
  }

  /// Returns a time after both faults.
  private static long backUp(RealCluster cluster, Destination destination) {
    try (var client = cluster.cairnClient().connect()) {
      for (int i = 0; i < VALUES; i++) {
        client.raw().put("raw" + i, "v".repeat(VALUE_BYTES));
      }
      // The rate makes the first backup last until the faults.
      withStorage(cluster, destination, "backup schedule set --rate-limit=1KiB");
      var running = awaitStatus(cluster, "/running/phase", "full backup").path("running");
      var runner = cluster.pdView().storeAddress(running.path("store_id").asLong());

      cluster.pdLeader().process().kill();
      cluster.storeAt(runner).process().kill();

      var status = awaitStatus(cluster, "/backups", "1");
      assertThat(status.toString()).doesNotContain(destination.secrets());
      var log = awaitStatus(cluster, "/state", "ok").path("log");

      var dashboard = cluster.pdLeader();
      assertThat(dashboard.get("/dashboard/api/jobs").json().path("runs").findValuesAsText("state"))
          .as("the run of the killed store, and the next")
          .contains("failed")
          .hasSizeGreaterThan(1);
      for (var view : List.of("overview", "jobs", "backup")) {
        assertThat(dashboard.get("/dashboard/api/" + view).json().toString())
            .contains("meta")
            .doesNotContain(destination.secrets());
      }

      // A new URL, as for new credentials, continues the log.
      var changed = destination.fullUrl().replace("?", "?region=us-east-1&");
      cairn(
          cluster,
          "backup schedule set --wait --flush-interval=20s",
          "--storage",
          changed,
          "--key-file",
          destination.keyFile());
      assertThat(awaitStatus(cluster, "/backups", "1").path("log")).isEqualTo(log);
      assertThat(cluster.pdLeader().metric("cairn_backup_schedules")).isEqualTo(1);
      assertThat(cluster.pdLeader().metric("cairn_backup_schedule_overdue")).isZero();

      client.txn().execute(txn -> txn.put("state", "middle"));
      long middle = client.txn().timestamp();
      client.txn().execute(txn -> txn.put("state", "end"));
      cairn(cluster, "log flush --timeout=" + RealCluster.DEADLINE.toSeconds());
      return middle;
    }
  }

  private static JsonNode awaitStatus(RealCluster cluster, String pointer, String value) {
    return RealCluster.awaiting(pointer + " is " + value)
        .atMost(RealCluster.DEADLINE.multipliedBy(2))
        .until(
            () -> cluster.pdLeader().get("/pd/api/v1/backup-schedule"),
            response ->
                response.status() == 200 && response.json().at(pointer).asText().equals(value))
        .json();
  }

  private static void withStorage(RealCluster cluster, Destination destination, String line) {
    var output =
        cairn(
            cluster, line, "--storage", destination.fullUrl(), "--key-file", destination.keyFile());
    assertThat(output).doesNotContain(destination.secrets());
  }

  private static String cairn(RealCluster cluster, String line, String... more) {
    return cluster
        .cairn(ObjectArrays.concat(line.split(" ", -1), more, String.class))
        .checkedOutput();
  }
}
