package dev.cairn.cli.terminal;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Base of the commands that do more than ask for a subcommand. It adds `--help` and `--version`.
/// `call` returns an [Exit] code.
@Command(mixinStandardHelpOptions = true)
public abstract class CliCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;
  private @Nullable Console console;

  /// Called once, when the command is created.
  public final void setConsole(Console console) {
    this.console = console;
  }

  /// The command's standard streams. Not available in a constructor.
  protected final Console console() {
    return Objects.requireNonNull(console, "set by Main");
  }

  /// Prints one line of results.
  protected final void say(String line) {
    console().say(line);
  }

  /// Prints one line of progress, a warning or an error.
  protected final void note(String line) {
    console().note(line);
  }

  /// picocli's model of the command. Not available in a constructor.
  protected final CommandSpec spec() {
    return Objects.requireNonNull(spec, "set by picocli");
  }

  /// The exception that ends the command with [Exit#USAGE].
  protected final ParameterException usageError(String message) {
    return new ParameterException(spec().commandLine(), message);
  }

  /// Throws a [#usageError] unless the condition holds.
  protected final void require(boolean condition, String message) {
    if (!condition) {
      throw usageError(message);
    }
  }
}
