package dev.cairn.cli.terminal;

import com.google.common.primitives.Longs;
import dev.cairn.base.error.CairnException;
import java.time.ZoneId;
import java.util.function.LongSupplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A valid [TimeArgument] that may still depend on the cluster's time.
public record TimeFlag(String text) {
  /// The timestamp. Any number stands for itself, and is left to the caller to check.
  ///
  /// @param nowTs asked only for a relative time
  public long resolve(LongSupplier nowTs) {
    var number = Longs.tryParse(text.startsWith("+") ? text.substring(1) : text);
    return number != null ? number : TimeArgument.parse(text, ZoneId.systemDefault(), nowTs).tso();
  }

  /// Makes an invalid time a usage error.
  public static final class Converter implements ITypeConverter<TimeFlag> {
    @Override
    public TimeFlag convert(String text) {
      var flag = new TimeFlag(text);
      try {
        var _ = flag.resolve(() -> Long.MAX_VALUE);
      } catch (CairnException e) {
        var invalid = new TypeConversionException(String.valueOf(e.getMessage()));
        invalid.initCause(e);
        throw invalid;
      }
      return flag;
    }
  }
}
