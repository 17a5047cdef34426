package dev.cairn.cli.raw;

import com.google.common.collect.Comparators;
import dev.cairn.client.Range;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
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

  @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys with this prefix.")
  private @Nullable String prefix;

  /// For picocli.
  public RangeFlags() {}

  /// Whether the flags name both ends in one way. An unset shell variable does not pass.
  public boolean isBounded() {
    return prefix == null
        ? !from.isEmpty() && !to.isEmpty()
        : !prefix.isEmpty() && from.isEmpty() && to.isEmpty();
  }

  /// The keys that all given flags select.
  public Range range(KeyText text) {
    var start = text.bytes(from, "--from");
    var bounds = to.isEmpty() ? Range.from(start) : Range.of(start, text.bytes(to, "--to"));
    return prefix == null
        ? bounds
        : intersect(Range.prefix(text.bytes(prefix, "--prefix")), bounds);
  }

  private static Range intersect(Range one, Range other) {
    Comparator<byte[]> order = Arrays::compareUnsigned;
    var start = Comparators.max(one.start(), other.start(), order);
    return Stream.concat(one.end().stream(), other.end().stream())
        .min(order)
        .map(end -> Range.of(start, Comparators.max(start, end, order)))
        .orElseGet(() -> Range.from(start));
  }
}
