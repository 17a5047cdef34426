package dev.cairn.cli.transfer;

import dev.cairn.tools.transfer.DataMode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The flags that choose between raw and transactional keys.
final class ModeFlags {
  @Option(names = "--raw", description = "The keys are raw keys.")
  private boolean raw;

  @Option(names = "--txn", description = "The keys are transactional keys.")
  private boolean txn;

  /// The chosen mode, or null if neither flag is given.
  @Nullable DataMode mode(CommandSpec command) {
    if (raw && txn) {
      throw new ParameterException(command.commandLine(), "specify --raw or --txn, not both");
    }
    return raw ? DataMode.RAW : txn ? DataMode.TXN : null;
  }
}
