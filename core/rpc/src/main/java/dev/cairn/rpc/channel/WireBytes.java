package dev.cairn.rpc.channel;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts between `ByteString` and arrays without copying where that is safe: an array taken from
/// a message belongs to that message alone and is never modified.
public final class WireBytes {
  private WireBytes() {}

  /// Returns the bytes of `string`, which the caller must not modify.
  public static byte[] of(ByteString string) {
    var out = new ArrayCapture();
    try {
      UnsafeByteOperations.unsafeWriteTo(string, out);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    byte[] whole = out.array;
    return whole != null && whole.length == string.size() ? whole : string.toByteArray();
  }

  /// Wraps `array`, which must not be modified afterwards.
  public static ByteString wrap(byte[] array) {
    return UnsafeByteOperations.unsafeWrap(array);
  }

  /// Captures the backing array if it is written as exactly one whole array.
  private static final class ArrayCapture extends ByteOutput {
    private byte @Nullable [] array;

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
      array = offset == 0 && length == value.length && array == null ? value : null;
    }

    @Override
    public void write(byte value) {
      array = null;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
      array = null;
    }

    @Override
    public void write(ByteBuffer value) {
      array = null;
    }

    @Override
    public void writeLazy(ByteBuffer value) {
      array = null;
    }
  }
}
