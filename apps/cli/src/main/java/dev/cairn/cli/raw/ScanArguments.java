package dev.cairn.cli.raw;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.Range;
import dev.cairn.client.Scan;
import dev.cairn.tools.transfer.ChangeLines;
import dev.cairn.tools.transfer.ExpiringPairs;
import dev.cairn.tools.transfer.ExportLine;
import java.util.Iterator;
import java.util.function.Function;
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
      description =
          "Maximum number of keys. Default: 100, with a note if there are more; all with --json.")
  private @Nullable Integer limit;

  @Option(names = "--all", description = "Print every key of the range.")
  private boolean all;

  @Option(names = "--keys-only", description = "Print keys without values.")
  private boolean keysOnly;

  @Option(
      names = "--json",
      description = "Print JSON Lines, which 'cairn import' reads. Raw keys keep their expiry.")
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

  /// Whether the output can be imported.
  boolean isCopy() {
    return json && !keysOnly;
  }

  /// Prints the pairs as they arrive, and returns the exit code.
  public int print(Scan scan, KeyText text, Console console) {
    return print(scan, ExpiringPairs::never, text, console);
  }

  /// The same for pairs that may expire.
  int print(
      Scan scan,
      Function<Scan, Iterator<ExportLine.Pair>> addExpiry,
      KeyText text,
      Console console) {
    boolean defaultLimit = limit == null && !all && !json;
    // One more than the default shows whether the limit ended the scan.
    long toRead = limit != null ? limit : defaultLimit ? DEFAULT_LIMIT + 1 : Long.MAX_VALUE;
    long printed = 0;
    for (var pairs = addExpiry.apply(scan.limit(toRead)); pairs.hasNext(); ) {
      var pair = pairs.next();
      var key = text.format(pair.data().key());
      if (defaultLimit && printed == DEFAULT_LIMIT) {
        console.note(
            "cairn: stopped after %d keys; use --all or --limit for more (the next key is \"%s\")"
                .formatted(printed, key));
        break;
      }
      if (json) {
        console.say(ChangeLines.pair(pair, !keysOnly));
      } else if (keysOnly) {
        console.say(key);
      } else {
        text.say(key + "\t", pair.data().value(), console);
      }
      console.checkOutput();
      printed++;
    }
    return Exit.OK;
  }
}
