package dev.cairn.cli.raw;

import dev.cairn.client.Range;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The flags that select a range of keys.
public final class RangeFlags {
  @Option(
      names = "--from",
      paramLabel = "KEY",
      description = "Start key, inclusive. Default: the first key.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "KEY",
      description = "End key, exclusive. Default: no limit.")
  private String to = "";

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Only keys with this prefix; overrides --from and --to.")
  private @Nullable String prefix;

  /// For picocli.
  public RangeFlags() {}

  /// Whether the flags name both ends in one way. An unset shell variable does not pass.
  public boolean isBounded() {
    return prefix == null
        ? !from.isEmpty() && !to.isEmpty()
        : !prefix.isEmpty() && from.isEmpty() && to.isEmpty();
  }

  /// The selected range.
  public Range range(KeyText text) {
    if (prefix != null) {
      return Range.prefix(text.bytes(prefix, "--prefix"));
    }
    var start = text.bytes(from, "--from");
    return to.isEmpty() ? Range.from(start) : Range.of(start, text.bytes(to, "--to"));
  }
}
