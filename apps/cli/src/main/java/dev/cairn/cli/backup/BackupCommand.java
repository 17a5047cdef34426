package dev.cairn.cli.backup;

import dev.cairn.cli.terminal.CommandGroup;
import picocli.CommandLine.Command;

/// `cairn backup`.
@Command(
    name = "backup",
    description = "Schedules backups, and takes, lists and verifies full backups.",
    subcommands = {
      ScheduleCommand.class,
      FullBackupCommand.class,
      ListBackupsCommand.class,
      VerifyBackupCommand.class
    })
public final class BackupCommand extends CommandGroup {
  private BackupCommand() {}
}
