package dev.cairn.cli.terminal;

import dev.cairn.base.config.DurationText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses an option such as `30s` or `1m30s`. A plain number means seconds.
public final class DurationConverter implements ITypeConverter<Duration> {
  @Override
  public Duration convert(String text) {
    Duration duration;
    try {
      duration = DurationText.parse(text.matches("[0-9]+") ? text + "s" : text);
    } catch (IllegalArgumentException e) {
      var invalid = new TypeConversionException("expected " + e.getMessage());
      invalid.initCause(e);
      throw invalid;
    }
    if (duration.toMillis() == 0) {
      throw new TypeConversionException("expected a positive duration, not \"" + text + "\"");
    }
    return duration;
  }
}
