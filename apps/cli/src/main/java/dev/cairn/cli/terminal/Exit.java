package dev.cairn.cli.terminal;

import dev.cairn.base.config.KeyNames;
import dev.cairn.tools.io.ErrorLine;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/// Exit codes and error reporting: one line on standard error, and the stack trace only with
/// `--debug`.
public final class Exit implements IExecutionExceptionHandler, IParameterExceptionHandler {
  /// Success.
  public static final int OK = 0;

  /// The command was valid but failed.
  public static final int FAILED = 1;

  /// Invalid command line.
  public static final int USAGE = 2;

  private final Console console;
  private boolean traces;

  /// Reports failures on `console`.
  public Exit(Console console) {
    this.console = console;
  }

  /// Sets whether a failure also prints its stack trace.
  public void showTraces(boolean on) {
    traces = on;
  }

  @Override
  public int handleExecutionException(Exception thrown, CommandLine command, ParseResult parsed) {
    if (traces) {
      thrown.printStackTrace(console.err());
    }
    console.note("cairn: " + ErrorLine.of(thrown));
    return FAILED;
  }

  @Override
  public int handleParseException(ParameterException wrong, String[] args) {
    var command = wrong.getCommandLine();
    var help = " (see '" + command.getCommandSpec().qualifiedName() + " --help')";
    var suggestions =
        wrong instanceof UnmatchedArgumentException unmatched
            ? suggest(unmatched)
            : List.<String>of();
    var suggestion = suggestions.isEmpty() ? "" : "; did you mean " + suggestions.getFirst() + "?";
    console.note(
        "cairn: " + ErrorLine.joinLines(String.valueOf(wrong.getMessage())) + suggestion + help);
    return USAGE;
  }

  /// picocli compares pairs of letters, which takes `gte` for `delete`.
  private static List<String> suggest(UnmatchedArgumentException wrong) {
    if (wrong.isUnknownOption() || wrong.getUnmatched().isEmpty()) {
      return wrong.getSuggestions();
    }
    var known = new ArrayList<>(wrong.getCommandLine().getSubcommands().keySet());
    known.add("--version");
    return KeyNames.nearest(wrong.getUnmatched().getFirst(), known).stream().toList();
  }
}
