package dev.cairn.tools.transfer;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// Reads lines of bounded length. It decodes each by itself, so that invalid UTF-8 is reported for
/// the line that contains it.
final class LineReader {
  static final int BYTES_MAX = 64 << 20;

  private final InputStream in;
  private final byte[] buffer = new byte[64 << 10];
  private int position;
  private int filled;
  private long number;

  LineReader(InputStream in) {
    this.in = in;
  }

  /// The number of the line that [#next] last returned or failed on, from 1.
  long number() {
    return number;
  }

  /// The next line, or null at the end. Throws [IllegalArgumentException] if it is not text.
  @Nullable String next() throws IOException {
    number++;
    var line = new ByteArrayOutputStream();
    while (fill()) {
      int start = position;
      while (position < filled && buffer[position] != '\n') {
        position++;
      }
      line.write(buffer, start, position - start);
      if (line.size() > BYTES_MAX) {
        throw new IllegalArgumentException("the line is longer than " + (BYTES_MAX >> 20) + " MiB");
      }
      if (position < filled) {
        position++;
        return decode(line);
      }
    }
    if (line.size() > 0) {
      return decode(line);
    }
    number--;
    return null;
  }

  private boolean fill() throws IOException {
    if (position == filled) {
      position = 0;
      filled = Math.max(0, in.read(buffer));
    }
    return position < filled;
  }

  private String decode(ByteArrayOutputStream line) {
    var bytes = ByteString.copyFrom(line.toByteArray());
    if (!bytes.isValidUtf8()) {
      throw new IllegalArgumentException(
          number == 1
              ? "not UTF-8 text (decompress the input, or convert it to UTF-8)"
              : "invalid or truncated UTF-8 (save a spreadsheet as CSV UTF-8)");
    }
    var text = bytes.toStringUtf8();
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }
}
