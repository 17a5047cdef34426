package dev.cairn.dashboard;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A Region boundary as the dashboard shows it.
///
/// @param text the printable form; of the user key if `encoded`
/// @param hex the boundary as stored; null if redacted
/// @param encoded whether `text` was decoded from a memcomparable encoding
/// @param truncated whether `text` and `hex` show only the first bytes
public record KeyJson(String text, @Nullable String hex, boolean encoded, boolean truncated) {
  static final KeyJson REDACTED = new KeyJson("?", null, false, false);

  private static final int BYTES_MAX = 256;

  static KeyJson of(Key boundary, boolean decodes) {
    byte[] stored = boundary.bytes();
    boolean encoded = decodes && MemComparable.isEncoded(stored);
    return new KeyJson(
        Printable.readable(head(encoded ? MemComparable.decode(stored) : stored)),
        HexFormat.of().withUpperCase().formatHex(head(stored)),
        encoded,
        stored.length > BYTES_MAX);
  }

  private static byte[] head(byte[] bytes) {
    return Arrays.copyOf(bytes, Math.min(bytes.length, BYTES_MAX));
  }
}
