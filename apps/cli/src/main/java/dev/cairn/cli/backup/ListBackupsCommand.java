package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.br.BrStorages;
import dev.cairn.backup.full.BackupCatalog;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn backup list`.
@Command(
    name = "list",
    description = {
      "Lists the full backups of Cairn and BR in a location and up to two directories below it. Needs no cluster.",
      "Exits with 1 if one is unreadable or lacks a file."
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
        backups.add(json(root.resolve(entry.path()), entry).put("format", found.format()));
      }
      say(PdHttpClient.pretty(report));
    } else if (entries.isEmpty()) {
      say("no full backups in " + root.redactedUrl());
    } else {
      print(entries);
    }
    var errors =
        entries.stream()
            .map(found -> found.entry().error())
            .filter(error -> !error.isEmpty())
            .toList();
    errors.forEach(error -> note("cairn: " + error));
    return errors.isEmpty() ? Exit.OK : Exit.FAILED;
  }

  private List<Found> list(StorageConfig root, Env env) {
    var all = new ArrayList<Found>();
    for (var entry : BackupCatalog.list(path -> Storages.open(root.resolve(path), env))) {
      all.add(new Found(entry, BackupReport.CAIRN_FORMAT));
    }
    all.addAll(BrCatalog.list(path -> BrStorages.open(root.resolve(path), env), crypter.cipher()));
    all.sort(Comparator.comparing(found -> found.entry().path()));
    return all;
  }

  private static ObjectNode json(StorageConfig location, BackupCatalog.Entry entry) {
    var node =
        entry.state() == BackupCatalog.State.UNREADABLE
            ? JsonNodeFactory.instance.objectNode().put("storage", location.redactedUrl())
            : BackupReport.json(
                location.redactedUrl(), entry.clusterId(), entry.backupTs(), entry.totals());
    if (!entry.error().isEmpty()) {
      node.put("error", entry.error());
    }
    if (entry.earliestPoint() != 0) {
      node.put("earliest_point", earliestPoint(entry));
    }
    return node.put("path", path(entry)).put("state", state(entry));
  }

  private void print(List<Found> entries) {
    var table =
        new TextTable(
            "PATH", "STATE", "TIME", "BACKUP TS", "KEYS", "SIZE", "EARLIEST POINT", "FORMAT");
    for (var found : entries) {
      var entry = found.entry();
      boolean hasTime = entry.backupTs() != 0;
      var totals = entry.totals();
      if (entry.state() == BackupCatalog.State.UNREADABLE) {
        table.row(path(entry), state(entry), "-", "-", "-", "-", "-", found.format());
      } else {
        table.row(
            path(entry),
            state(entry),
            hasTime ? BackupReport.time(entry.backupTs()) : "-",
            hasTime ? Long.toUnsignedString(entry.backupTs()) : "-",
            totals.transactionalKeys() + totals.rawPairs(),
            BackupReport.size(totals.storedBytes()),
            entry.earliestPoint() == 0 ? "-" : earliestPoint(entry),
            found.format());
      }
    }
    table.lines().forEach(this::say);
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
