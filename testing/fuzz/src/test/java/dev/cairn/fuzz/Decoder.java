package dev.cairn.fuzz;

import com.sun.management.ThreadMXBean;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.mvcc.record.RecordException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// One format under test. On any input its decoder must return or throw a named error, and allocate
/// memory in proportion to the input.
///
/// @param samples valid inputs, made by the encoder
/// @param decode repairs the checksums of an input, then decodes it; may modify the input
/// @param size the bytes that an input really holds, which is more than its length if compressed
public record Decoder(
    String name, List<byte[]> samples, Consumer<byte[]> decode, ToLongFunction<byte[]> size) {
  private static final long BYTES_PER_INPUT_BYTE = 256;

  /// For buffers of a fixed size, exceptions and the fixtures of a target.
  private static final long FIXED_BYTES = 1 << 20;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /// A decoder of an uncompressed format.
  public Decoder(String name, List<byte[]> samples, Consumer<byte[]> decode) {
    this(name, samples, decode, input -> input.length);
  }

  /// Decodes `input` and returns the named error, or null if there is none. Throws if the decoder
  /// breaks the rules.
  @Nullable RuntimeException check(byte[] input) {
    // Only the second pass is measured, because the first may load classes. There are always two,
    // so that the coverage of an input does not depend on a measurement.
    var _ = namedError(input.clone());
    long before = THREADS.getCurrentThreadAllocatedBytes();
    var error = namedError(input.clone());
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    if (allocated > FIXED_BYTES
        && allocated > FIXED_BYTES + BYTES_PER_INPUT_BYTE * size.applyAsLong(input)) {
      throw new AssertionError(
          "%s allocated %d bytes for an input of %d".formatted(name, allocated, input.length));
    }
    return error;
  }

  private @Nullable RuntimeException namedError(byte[] input) {
    try {
      decode.accept(input);
      return null;
    } catch (RecordException e) {
      return e;
    } catch (CairnException e) {
      if (e.code() == ErrorCode.BUG) {
        throw e;
      }
      return e;
    }
  }
}
