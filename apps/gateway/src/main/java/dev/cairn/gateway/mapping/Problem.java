package dev.cairn.gateway.mapping;

import com.google.common.base.Ascii;
import java.util.Locale;
import java.util.Set;

/// Why input, or a part of it, gave no value.
///
/// @param detail may hold any text from a device
/// @param names the values whose fields are bad
public record Problem(Reason reason, String detail, Set<String> names) {
  private static final int DETAIL_LENGTH_MAX = 300;

  /// The manual explains each.
  public enum Reason {
    UNDECODABLE,
    PARTIAL,
    NO_VALUE,
    UNMAPPED,
    EMPTY,
    RETAINED,
    OVERSIZED,
    FUTURE,
    EXPIRED,
    SERIES_LIMIT,
    LOST;

    /// As in metrics, logs and commands.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// Whether such a message is no reading, whatever the mapping.
    public boolean isHarmless() {
      return this == EMPTY || this == RETAINED;
    }
  }

  public Problem {
    detail = Ascii.truncate(detail, DETAIL_LENGTH_MAX, "...");
    names = Set.copyOf(names);
  }

  public Problem(Reason reason, String detail) {
    this(reason, detail, Set.of());
  }

  public static Problem expired(Reading reading) {
    return new Problem(
        Reason.EXPIRED,
        "%s reports the time %s, which is too old for the history"
            .formatted(reading.device(), reading.time()));
  }
}
