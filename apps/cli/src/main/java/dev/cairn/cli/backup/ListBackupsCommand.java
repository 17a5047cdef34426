package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.history.HistoryFile;
import dev.cairn.backup.restore.BrCatalog;
import dev.cairn.backup.restore.BrCatalog.Found;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.io.TextTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn backup list`.
@Command(
    name = "list",
    description = {
      "Lists the full backups of Cairn and BR in a location and up to two directories below it. Needs no cluster.",
      "Exits with 1 if one is unreadable, is incomplete or lacks a file. For a backup of BR in a directory below the location, that is only a warning."
    })
final class ListBackupsCommand extends CliCommand {
  @Mixin private final LocationFlags storage = new LocationFlags();

  @Mixin private final CrypterFlags crypter = new CrypterFlags();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    var root = storage.config();
    var env = SystemEnv.create();
    Storages.requireDirectoryExists(root, env);
    var entries = list(root, env);
    if (json) {
      var report = JsonNodeFactory.instance.objectNode();
      var backups = report.putArray("backups");
      for (var found : entries) {
        var entry = found.entry();
        backups.add(
            json(root.resolve(entry.path()), entry)
                .put("format", found.format())
                .put("history", history(root, found, env)));
      }
      say(PdHttpClient.pretty(report));
    } else if (entries.isEmpty()) {
      say("no full backups in " + root.location());
    } else {
      print(root, entries, env);
    }
    return reportErrors(entries);
  }

  /// The backups of a TiKV beside Cairn's must not fail a script that checks Cairn's.
  private int reportErrors(List<Found> entries) {
    int code = Exit.OK;
    for (var found : entries) {
      var entry = found.entry();
      if (entry.error().isEmpty()) {
        continue;
      }
      if (found.format().equals(BackupReport.CAIRN_FORMAT) || entry.path().isEmpty()) {
        note("cairn: " + entry.error());
        code = Exit.FAILED;
      } else {
        note("warning: " + entry.error());
      }
    }
    return code;
  }

  private List<Found> list(StorageConfig root, Env env) {
    var all = new ArrayList<Found>();
    if (!root.hasForeignPrefix()) {
      for (var entry : BackupCatalog.list(path -> Storages.open(root.resolve(path), env))) {
        all.add(new Found(entry, BackupReport.CAIRN_FORMAT));
      }
    }
    all.addAll(BrCatalog.list(path -> BrStorages.open(root.resolve(path), env), crypter.cipher()));
    all.sort(Comparator.comparing(found -> found.entry().path()));
    return all;
  }

  private static ObjectNode json(StorageConfig storage, BackupCatalog.Entry entry) {
    var node =
        entry.state() == BackupCatalog.State.UNREADABLE
            ? JsonNodeFactory.instance.objectNode().put("storage", storage.location())
            : BackupReport.json(
                storage.location(), entry.clusterId(), entry.backupTs(), entry.totals());
    if (!entry.error().isEmpty()) {
      node.put("error", entry.error());
    }
    if (entry.earliestPoint() != 0) {
      node.put("earliest_point", earliestPoint(entry));
    }
    return node.put("path", path(entry)).put("state", state(entry));
  }

  private void print(StorageConfig root, List<Found> entries, Env env) {
    var table =
        new TextTable(
            "PATH",
            "STATE",
            "TIME",
            "BACKUP TS",
            "KEYS",
            "SIZE",
            "EARLIEST POINT",
            "FORMAT",
            "HISTORY");
    for (var found : entries) {
      var entry = found.entry();
      boolean hasTime = entry.backupTs() != 0;
      var totals = entry.totals();
      if (entry.state() == BackupCatalog.State.UNREADABLE) {
        table.row(path(entry), state(entry), "-", "-", "-", "-", "-", found.format(), "-");
      } else {
        table.row(
            path(entry),
            state(entry),
            hasTime ? BackupReport.time(entry.backupTs()) : "-",
            hasTime ? Long.toUnsignedString(entry.backupTs()) : "-",
            totals.transactionalKeys() + totals.rawPairs(),
            BackupReport.size(totals.storedBytes()),
            entry.earliestPoint() == 0 ? "-" : earliestPoint(entry),
            found.format(),
            Objects.requireNonNullElse(history(root, found, env), "-"));
      }
    }
    table.lines().forEach(this::say);
  }

  /// Tells the backups of a cluster from those of its clones, which have the same cluster id.
  private static @Nullable String history(StorageConfig root, Found found, Env env) {
    var entry = found.entry();
    if (!found.format().equals(BackupReport.CAIRN_FORMAT)
        || entry.state() == BackupCatalog.State.UNREADABLE) {
      return null;
    }
    try (var backup = Storages.open(root.resolve(entry.path()), env)) {
      return Long.toUnsignedString(HistoryFile.idOfFull(backup, entry.clusterId()));
    }
  }

  /// Rounded up, so that `restore point` accepts it.
  private static String earliestPoint(BackupCatalog.Entry entry) {
    return Timestamps.toInstant(entry.earliestPoint()).plusMillis(1).toString();
  }

  private static String path(BackupCatalog.Entry entry) {
    return entry.path().isEmpty() ? "." : entry.path();
  }

  private static String state(BackupCatalog.Entry entry) {
    return entry.state().name().toLowerCase(Locale.ROOT);
  }
}
