package dev.cairn.cli.backup;

import dev.cairn.backup.cluster.LogIndexReader;
import dev.cairn.backup.restore.LogTruncation;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.TimeArgument;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `cairn log truncate`.
@Command(
    name = "truncate",
    description = {
      "Deletes the log up to a time. Needs no cluster.",
      "Afterwards a point-in-time restore needs a full backup from that time or later."
    })
final class LogTruncateCommand extends CliCommand {
  @Mixin private final LocationFlags location = new LocationFlags();
  @Mixin private final LogOutput output = new LogOutput();

  @Option(
      names = "--until",
      required = true,
      paramLabel = "TIME",
      description = "At most the log's checkpoint: " + TimeArgument.FORMS + ".")
  private String until = "";

  @Option(names = "--dry-run", description = "Show what would be deleted, and delete nothing.")
  private boolean dryRun;

  @Override
  public Integer call() {
    var time = TimeArgument.parse(until, ZoneId.systemDefault());
    try (var storage = Storages.open(location.config(), SystemEnv.create())) {
      var deleted =
          LogTruncation.truncate(
              storage, LogIndexReader.read(storage), time.tso(), dryRun, LogIndexReader::fetchAll);
      var result =
          LogOutput.object()
              .put("dry_run", dryRun)
              .put("flushes", deleted.flushes())
              .put("files", deleted.files())
              .put("bytes", deleted.bytes())
              .put("leftover_files", deleted.leftovers());
      LogOutput.putTime(result, "truncated", deleted.truncatedTs());
      return output.show(
          console(),
          result,
          List.of(
              "%s %d flushes with %d data files (%d bytes) and %d leftover files, up to %s"
                  .formatted(
                      dryRun ? "would delete" : "deleted",
                      deleted.flushes(),
                      deleted.files(),
                      deleted.bytes(),
                      deleted.leftovers(),
                      time.describe()),
              "a point-in-time restore %s a full backup from %s or later"
                  .formatted(
                      dryRun ? "would need" : "needs", LogOutput.time(deleted.truncatedTs()))));
    }
  }
}
