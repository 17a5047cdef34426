package dev.cairn.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.restore.BrCatalog;
import dev.cairn.backup.restore.BrMeta;
import dev.cairn.backup.restore.BrVerification;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.tools.io.PdHttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn backup verify`.
@Command(
    name = "verify",
    description =
        "Reads every file of a full backup of Cairn or BR, and checks it against the manifest. Needs no cluster.")
final class VerifyBackupCommand extends CliCommand {
  @Mixin private final LocationFlags location = new LocationFlags();

  @Mixin private final BrFlags br = new BrFlags();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    var config = location.config();
    var env = SystemEnv.create();
    return br.isBrBackup(config, env)
        ? br.withBackup(config, env, console(), this::verifyBr)
        : verify(config, env);
  }

  private int verifyBr(BrMeta meta, BrFiles files, Path scratch, @Nullable RawFormat format) {
    BrVerification result;
    try (var progress = new ProgressBar(console())) {
      progress.begin("verify", meta.totals().dataBytes());
      result =
          BrVerification.verify(
              meta, files, scratch, format, bytes -> progress.advance(bytes, bytes));
    }
    var report =
        BackupReport.json(
                location.config().location(), meta.clusterId(), meta.backupTs(), meta.totals())
            .put("format", BrCatalog.formatOf(meta));
    var lines = new ArrayList<>(BackupReport.lines(meta));
    var rawFormat = result.rawFormat();
    if (rawFormat != null) {
      report.put("raw_format", rawFormat.name());
      lines.add("raw format: " + rawFormat);
    } else if (result.problems().isEmpty()) {
      note(
          "warning: only BR restores this backup; its data files were checked by size and SHA-256, and its schemas and statistics not at all");
    }
    return print(report, lines, result.problems());
  }

  private int verify(StorageConfig config, Env env) {
    FullManifest manifest;
    List<String> problems;
    boolean hasDefinitions;
    try (var opened = Storages.open(config, env);
        var progress = new ProgressBar(console())) {
      var verifier = new BackupVerifier(opened);
      manifest = verifier.manifest();
      progress.begin("verify", manifest.totals().dataBytes());
      problems = verifier.verify(file -> progress.advance(file.dataBytes(), file.dataBytes()));
      hasDefinitions = verifier.hasDefinitions();
    }
    if (!hasDefinitions && problems.isEmpty()) {
      note(
          "warning: the backup has no definitions.meta. Unless release 0.2 wrote it, that file is lost; a restore creates no resource groups, quotas or rules");
    }
    var report =
        BackupReport.json(config.location(), manifest).put("format", BackupReport.CAIRN_FORMAT);
    int code = print(report, BackupReport.lines(manifest), problems);
    return Math.max(code, BackupReport.checkComplete(manifest, this::note));
  }

  private int print(ObjectNode report, List<String> lines, List<String> problems) {
    var config = location.config();
    if (json) {
      report.put("intact", problems.isEmpty());
      problems.forEach(report.putArray("problems")::add);
      say(PdHttpClient.pretty(report));
    } else if (problems.isEmpty()) {
      say("the backup in " + config.location() + " is intact");
      lines.forEach(this::say);
    } else {
      problems.forEach(this::say);
      note("cairn: the backup in " + config.location() + " is damaged");
    }
    return problems.isEmpty() ? Exit.OK : Exit.FAILED;
  }
}
