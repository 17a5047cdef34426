package dev.cairn.cli.terminal;

import picocli.CommandLine.Command;

/// Base of commands that require a subcommand.
@Command(synopsisSubcommandLabel = "COMMAND")
public abstract class CommandGroup extends CliCommand {
  @Override
  public Integer call() {
    throw usageError("missing subcommand: " + String.join(", ", spec().subcommands().keySet()));
  }
}
