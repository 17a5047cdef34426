package dev.cairn.cli.bench;

import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.function.Supplier;

/// Converts the options of a benchmark, and reports an invalid one as a configuration error.
final class BenchOptions {
  private BenchOptions() {}

  static Duration duration(String text) {
    return valid(() -> DurationText.parse(text));
  }

  /// `conversion` throws [IllegalArgumentException] for invalid options.
  static <T> T valid(Supplier<T> conversion) {
    try {
      return conversion.get();
    } catch (IllegalArgumentException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()), e);
    }
  }
}
