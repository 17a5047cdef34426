package dev.cairn.cli.terminal;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Passes an option on to a subcommand that has one of the same name: `cairn ctl --pd HOST:PORT
/// store` means `cairn ctl store --pd HOST:PORT`.
public final class SaidBefore implements IDefaultValueProvider {
  /// Stateless.
  public SaidBefore() {}

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      for (var above = option.command().parent(); above != null; above = above.parent()) {
        var same = above.findOption(option.longestName());
        if (same != null && !same.stringValues().isEmpty()) {
          return String.join(",", same.stringValues());
        }
      }
    }
    return null;
  }
}
