package dev.cairn.it.combined;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The full backup and the log backup, in directories that all hosts see.
final class Backups {
  private final SecuredSite cluster;
  private final String full;
  private final String log;
  private final String scheduled;

  Backups(SecuredSite cluster, Path home) {
    this.cluster = cluster;
    this.full = home.resolve("full-backup").toString();
    this.log = home.resolve("log-backup").toString();
    this.scheduled = home.resolve("scheduled-backups").toString();
  }

  /// The interval is short because GC cannot pass the checkpoint.
  void startLog() {
    cluster.cairn("log", "start", "--storage", log, "--flush-interval", "3s");
  }

  void backUpFully() {
    cluster.cairn("backup", "full", "--storage", full);
  }

  /// The schedule uses the running log, and takes its first backup.
  void setSchedule() {
    cluster.cairnUntilDone("backup", "schedule", "set", "--storage", scheduled, "--wait");
  }

  /// Has the schedule take and verify another backup.
  void runSchedule() {
    cluster.cairnUntilDone("backup", "schedule", "run", "--wait");
  }

  /// Forces a flush, and returns the [History#now] of its start.
  long flushLog() {
    long start = History.now();
    cluster.cairn("log", "flush");
    return start;
  }

  /// Restores the state at `ts`, with `prefix` before each key.
  void restore(long ts, String prefix) {
    var line =
        new ArrayList<>(List.of("restore", "point", "--full", full, "--log", log, "--to", "" + ts));
    // The load destroys ranges while Regions are scanned again. The caller checks the contents.
    line.add("--allow-incomplete");
    if (!prefix.isEmpty()) {
      line.addAll(List.of("--prefix", prefix));
    }
    cluster.cairn(line.toArray(String[]::new));
  }
}
