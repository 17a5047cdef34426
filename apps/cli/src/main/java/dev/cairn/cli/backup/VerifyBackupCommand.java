package dev.cairn.cli.backup;

import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.full.BackupTotals;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.tools.io.PdHttpClient;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn backup verify`.
@Command(
    name = "verify",
    description =
        "Reads every file of a full backup, and checks it against the manifest. Needs no cluster.")
final class VerifyBackupCommand extends CliCommand {
  @Mixin private final LocationFlags location = new LocationFlags();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    var config = location.config();
    FullManifest manifest;
    List<String> problems;
    boolean hasDefinitions;
    try (var opened = Storages.open(config, SystemEnv.create());
        var progress = new ProgressBar(console())) {
      var verifier = new BackupVerifier(opened);
      manifest = verifier.manifest();
      progress.begin("verify", BackupTotals.of(manifest.segments()).dataBytes());
      problems = verifier.verify(file -> progress.advance(file.dataBytes(), file.dataBytes()));
      hasDefinitions = verifier.hasDefinitions();
    }
    if (!hasDefinitions) {
      note(
          "warning: the backup has no definitions.meta. Unless release 0.2 wrote it, that file is lost; a restore creates no resource groups, quotas or rules");
    }
    if (json) {
      var report =
          BackupReport.json(config.redactedUrl(), manifest).put("intact", problems.isEmpty());
      problems.forEach(report.putArray("problems")::add);
      say(PdHttpClient.pretty(report));
    } else if (problems.isEmpty()) {
      say("the backup in " + config.redactedUrl() + " is intact");
      BackupReport.lines(manifest).forEach(this::say);
    } else {
      problems.forEach(this::say);
      note("cairn: the backup in " + config.redactedUrl() + " is damaged");
    }
    return problems.isEmpty() ? Exit.OK : Exit.FAILED;
  }
}
