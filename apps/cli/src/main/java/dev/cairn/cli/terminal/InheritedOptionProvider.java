package dev.cairn.cli.terminal;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Passes an option on to a subcommand that has one of the same name: `cairn ctl --pd HOST:PORT
/// store` means `cairn ctl store --pd HOST:PORT`.
public final class InheritedOptionProvider implements IDefaultValueProvider {
  /// Stateless.
  public InheritedOptionProvider() {}

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      for (var parent = option.command().parent(); parent != null; parent = parent.parent()) {
        var inherited = parent.findOption(option.longestName());
        if (inherited != null && !inherited.stringValues().isEmpty()) {
          return String.join(",", inherited.stringValues());
        }
      }
    }
    return null;
  }
}
