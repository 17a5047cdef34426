package dev.cairn.cli.backup;

import dev.cairn.cli.terminal.CommandGroup;
import picocli.CommandLine.Command;

/// `cairn log`.
@Command(
    name = "log",
    description = "Manages log backup, which copies changes to external storage continuously.",
    subcommands = {
      LogStartCommand.class,
      LogStatusCommand.class,
      LogFlushCommand.class,
      LogChangeCommand.Pause.class,
      LogChangeCommand.Resume.class,
      LogChangeCommand.Stop.class,
      LogTruncateCommand.class
    })
public final class LogBackupCommand extends CommandGroup {
  private LogBackupCommand() {}
}
