package dev.cairn.cli.bench;

import dev.cairn.cli.terminal.CommandGroup;
import picocli.CommandLine.Command;

/// `cairn bench`.
@Command(
    name = "bench",
    description = "Runs benchmarks against a cluster.",
    subcommands = {
      BenchRawCommand.class,
      BenchBankCommand.class,
      BenchTpccCommand.class,
      BenchTxnCommand.class,
      BenchTsoCommand.class,
      BenchPdCommand.class
    })
public final class BenchCommand extends CommandGroup {
  private BenchCommand() {}
}
