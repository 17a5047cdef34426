package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.MoreCollectors;
import dev.cairn.base.tso.Timestamps;
import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Operates the backup schedule of one cluster, and tells its [Model] what has been saved.
final class Schedule {
  private final Site site;
  private final Model model;
  private final long clusterId;
  private Storage storage;
  private boolean isPaused;

  /// A backup location with its key.
  record Storage(Path directory, @Nullable Path key) {
    String flags() {
      return "--storage " + directory + (key == null ? "" : " --key-file " + key);
    }
  }

  /// The backups of one cluster in one location.
  record Source(Storage storage, long clusterId, Model model) {}

  /// The timestamps that the status calls recoverable, inclusive.
  record Window(long from, long to) {}

  Schedule(Site site, Model model, Storage storage) {
    this.site = site;
    this.model = model;
    this.clusterId = site.clusterId();
    this.storage = storage;
  }

  Source source() {
    return new Source(storage, clusterId, model);
  }

  boolean isPaused() {
    return isPaused;
  }

  /// Sets a schedule that takes no second backup and deletes nothing by itself.
  void set(Storage wanted) {
    storage = wanted;
    setPeriod("1d");
    awaitProtection();
  }

  private void setPeriod(String period) {
    site.run(
        "backup schedule set %s --interval %s --retention %s --flush-interval 5s"
            .formatted(storage.flags(), period, period));
  }

  /// Resumes a paused log, and waits until the status calls the present recoverable. The schedule
  /// must do any other repair by itself.
  void awaitProtection() {
    long now = site.now();
    Sandbox.await(
        "the present is recoverable",
        () -> {
          var status = idleStatus();
          if (status.at("/log/state").asText().equals("paused")) {
            // This fails if the stores then find that the log has ended.
            var _ = site.cairn("log resume");
          }
          assertThat(status.required("state").asText()).as("%s", status).isEqualTo("ok");
          site.run("log flush");
          assertThat(window().filter(window -> window.to() > now)).as("%s", status).isPresent();
        });
    isPaused = false;
    model.saved(site.now());
  }

  void pause() {
    site.run("log pause");
    isPaused = true;
  }

  void resume() {
    site.run("log resume");
    isPaused = false;
  }

  void flush() {
    site.run("log flush");
    model.saved(site.now());
  }

  /// Takes a full backup. `--wait` would exit with 1 for a paused log.
  void run() {
    long now = site.now();
    site.run("backup schedule run");
    awaitBackupAfter(now);
  }

  /// Has the schedule take backups until it has deleted all earlier ones.
  void expire() {
    long now = site.now();
    var newest =
        storage
            .directory()
            .resolve(status().requiredAt("/last_backup/path").asText())
            .resolve("backup.meta");
    assertThat(newest).exists();
    setPeriod("1s");
    Sandbox.await(
        "the retention deletes a backup",
        () -> assertThat(newest).as("%s", status()).doesNotExist());
    setPeriod("1d");
    awaitBackupAfter(now);
  }

  private void awaitBackupAfter(long ts) {
    Sandbox.await(
        "a full backup is verified",
        () -> {
          var status = idleStatus();
          assertThat(status.at("/last_backup/ts").asLong()).as("%s", status).isGreaterThan(ts);
        });
    model.saved(site.now());
  }

  /// The id of the history whose catalog lists the last backup.
  String historyId() {
    var backup = status().requiredAt("/last_backup/path").asText();
    var catalogs =
        Objects.requireNonNull(
            storage.directory().resolve("schedule").toFile().listFiles(File::isDirectory));
    return Stream.of(catalogs)
        .filter(catalog -> Stream.of(catalog.list()).anyMatch(entry -> entry.startsWith(backup)))
        .map(File::getName)
        .collect(MoreCollectors.onlyElement());
  }

  Optional<Window> window() {
    return Optional.of(status().required("recoverable"))
        .filter(JsonNode::isObject)
        .map(times ->
            new Window(timestamp(times.required("from")), timestamp(times.required("to"))));
  }

  private static long timestamp(JsonNode time) {
    return Timestamps.ofMillis(Instant.parse(time.asText()).toEpochMilli());
  }

  private JsonNode idleStatus() {
    var status = status();
    assertThat(status.hasNonNull("running") || status.required("requested").asBoolean())
        .as("a run is due or active: %s", status)
        .isFalse();
    return status;
  }

  private JsonNode status() {
    return site.get("/backup-schedule");
  }
}
