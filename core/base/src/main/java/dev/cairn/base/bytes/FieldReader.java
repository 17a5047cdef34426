package dev.cairn.base.bytes;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the big-endian fields of a record that may be damaged. Lengths and counts are checked
/// against the remaining input before anything is allocated. Every method throws a [CairnException]
/// with [ErrorCode#FILE_CORRUPT] that names the format, the cause and the offset. Not thread-safe.
public final class FieldReader {
  private final String format;
  private final ByteBuffer buffer;
  private int position;

  /// Reads the remaining bytes of `buffer` without moving its position. `format` names the record
  /// in errors.
  public FieldReader(String format, ByteBuffer buffer) {
    this.format = format;
    this.buffer = buffer;
    this.position = buffer.position();
  }

  /// Reads `bytes`.
  public FieldReader(String format, byte[] bytes) {
    this(format, ByteBuffer.wrap(bytes));
  }

  /// Whether any input is left.
  public boolean hasRemaining() {
    return remaining() > 0;
  }

  /// Reads one byte.
  public byte readByte() {
    return buffer.get(skip(1));
  }

  /// Reads eight bytes.
  public long readLong() {
    return buffer.getLong(skip(Long.BYTES));
  }

  /// Reads a four-byte count of items that each take at least `itemBytesMin`.
  public int readCount(int itemBytesMin) {
    int count = buffer.getInt(skip(Integer.BYTES));
    if (Integer.toUnsignedLong(count) * itemBytesMin > remaining()) {
      throw tooLarge(count);
    }
    return count;
  }

  /// Reads a four-byte length and copies that many bytes.
  public byte[] readBytes() {
    return copy(readCount(1));
  }

  /// Like [#readBytes], but returns a view.
  public ByteBuffer readSlice() {
    return slice(readCount(1));
  }

  /// Copies the rest of the input.
  public byte[] readRest() {
    return copy(remaining());
  }

  /// A view of the rest of the input.
  public ByteBuffer readRestAsSlice() {
    return slice(remaining());
  }

  /// Converts a field with `parser`, and reports its [IllegalArgumentException] as corruption.
  public <F, T> T parse(F field, Function<F, T> parser) {
    try {
      return parser.apply(field);
    } catch (IllegalArgumentException e) {
      throw corrupt(String.valueOf(e.getMessage()), e);
    }
  }

  /// The error for a field that was read but is invalid.
  public CairnException corrupt(String problem) {
    return corrupt(problem, null);
  }

  private CairnException corrupt(String problem, @Nullable Throwable cause) {
    return new CairnException(
        ErrorCode.FILE_CORRUPT,
        "corrupt %s: %s, at byte %d of %d"
            .formatted(format, problem, position - buffer.position(), buffer.remaining()),
        cause);
  }

  private CairnException tooLarge(int count) {
    return corrupt("a length or count of " + Integer.toUnsignedString(count) + " exceeds the data");
  }

  private byte[] copy(int length) {
    byte[] bytes = new byte[length];
    buffer.get(skip(length), bytes);
    return bytes;
  }

  private ByteBuffer slice(int length) {
    return buffer.slice(skip(length), length);
  }

  /// Moves past `length` bytes and returns where they start.
  private int skip(int length) {
    if (length > remaining()) {
      throw corrupt("it is truncated");
    }
    position += length;
    return position - length;
  }

  private int remaining() {
    return buffer.limit() - position;
  }
}
