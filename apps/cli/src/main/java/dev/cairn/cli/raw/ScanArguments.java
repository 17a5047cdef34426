package dev.cairn.cli.raw;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.tools.transfer.ChangeLines;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The arguments and the output of `raw scan` and `txn scan`.
public final class ScanArguments {
  private static final int DEFAULT_LIMIT = 100;

  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Mixin private final RangeFlags range = new RangeFlags();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Maximum number of keys. Default: 100, with a note if there are more.")
  private @Nullable Integer limit;

  @Option(names = "--all", description = "Print every key of the range.")
  private boolean all;

  @Option(names = "--keys-only", description = "Print keys without values.")
  private boolean keysOnly;

  @Option(names = "--json", description = "Print JSON Lines, which 'cairn import' reads.")
  private boolean json;

  /// For picocli.
  public ScanArguments() {}

  /// Validates the arguments and returns the range to scan.
  public Range range(KeyText text) {
    if (limit != null && (all || limit < 0)) {
      throw new ParameterException(
          spec.commandLine(),
          all ? "specify --limit or --all, not both" : "--limit must not be negative");
    }
    return range.range(text);
  }

  boolean keysOnly() {
    return keysOnly;
  }

  /// Prints the pairs as they arrive, and returns the exit code.
  public int print(Scan scan, KeyText text, Console console) {
    boolean defaultLimit = limit == null && !all;
    // One more than the default shows whether the limit ended the scan.
    long toRead = limit != null ? limit : all ? Long.MAX_VALUE : DEFAULT_LIMIT + 1;
    long printed = 0;
    for (var pair : scan.limit(toRead)) {
      var key = text.format(pair.key());
      if (defaultLimit && printed == DEFAULT_LIMIT) {
        console.note(
            "cairn: stopped after %d keys; use --all or --limit for more (the next key is \"%s\")"
                .formatted(printed, key));
        break;
      }
      if (json) {
        console.say(ChangeLines.pair(pair.key(), keysOnly ? null : pair.value()));
      } else {
        console.say(keysOnly ? key : key + "\t" + text.format(pair.value()));
      }
      console.checkOutput();
      printed++;
    }
    return Exit.OK;
  }
}
