package dev.cairn.engine.rocks;

import static dev.cairn.engine.rocks.NativeApi.MEMORY;
import static dev.cairn.engine.rocks.NativeApi.NEVER_BLOCKS;
import static dev.cairn.engine.rocks.NativeApi.link;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.rocksdb.RocksIterator;

/// Reads from an iterator through RocksDB's C API, which returns pointers where JNI allocates
/// arrays. C's `rocksdb_iterator_t` holds only the pointer that JNI uses as its handle. That layout
/// is private, so `NativeIteratorTest` pins it.
final class NativeIterator {
  private static final FunctionDescriptor SLICE =
      FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle NEXT =
      link("rocksdb_iter_next", FunctionDescriptor.ofVoid(JAVA_LONG));
  private static final MethodHandle VALID =
      link("rocksdb_iter_valid", FunctionDescriptor.of(JAVA_BYTE, JAVA_LONG), NEVER_BLOCKS);
  private static final MethodHandle KEY = link("rocksdb_iter_key", SLICE, NEVER_BLOCKS);
  private static final MethodHandle VALUE = link("rocksdb_iter_value", SLICE, NEVER_BLOCKS);

  private NativeIterator() {}

  /// See [dev.cairn.engine.Cursor#readInto]. The iterator must be valid.
  static void readInto(RocksIterator iterator, PairBuffer out, int pairsMax, int bytesMax) {
    try (var arena = Arena.ofConfined()) {
      // The C iterator, then the lengths of the key and the value.
      long handle = arena.allocateFrom(JAVA_LONG, iterator.getNativeHandle(), 0, 0).address();
      do {
        copyPair(handle, out);
      } while (out.size() < pairsMax && out.usedBytes() < bytesMax && next(handle));
    } catch (Throwable e) {
      throw new CairnException(ErrorCode.BUG, "cannot read through RocksDB's C API", e);
    }
  }

  private static void copyPair(long handle, PairBuffer out) throws Throwable {
    long key = (long) KEY.invokeExact(handle, handle + Long.BYTES);
    long value = (long) VALUE.invokeExact(handle, handle + 2 * Long.BYTES);
    int keyLength = (int) MEMORY.get(JAVA_LONG, handle + Long.BYTES);
    int valueLength = (int) MEMORY.get(JAVA_LONG, handle + 2 * Long.BYTES);
    int start = out.allocate(keyLength, valueLength);
    MemorySegment.copy(MEMORY, JAVA_BYTE, key, out.bytes(), start, keyLength);
    MemorySegment.copy(MEMORY, JAVA_BYTE, value, out.bytes(), start + keyLength, valueLength);
  }

  private static boolean next(long handle) throws Throwable {
    NEXT.invokeExact(handle);
    return (byte) VALID.invokeExact(handle) != 0;
  }
}
