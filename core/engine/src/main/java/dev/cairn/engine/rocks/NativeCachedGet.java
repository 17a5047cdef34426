package dev.cairn.engine.rocks;

import static dev.cairn.engine.rocks.NativeApi.MEMORY;
import static dev.cairn.engine.rocks.NativeApi.NEVER_BLOCKS;
import static dev.cairn.engine.rocks.NativeApi.link;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.CacheMissException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;

/// Reads a cached value through RocksDB's C API. JNI reports a miss as an exception whose stack
/// trace costs more than the read.
///
/// C's structs of a database and a column family begin with the pointer that JNI uses as its
/// handle, and that of the read options with the options themselves. That layout is private, so
/// `CachedReadsTest` pins it.
final class NativeCachedGet {
  private static final MethodHandle GET =
      link(
          "rocksdb_get_pinned_cf",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle VALUE =
      link(
          "rocksdb_pinnableslice_value",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG),
          NEVER_BLOCKS);
  private static final MethodHandle UNPIN =
      link("rocksdb_pinnableslice_destroy", FunctionDescriptor.ofVoid(JAVA_LONG));
  private static final MethodHandle FREE =
      link("rocksdb_free", FunctionDescriptor.ofVoid(JAVA_LONG));

  // The offsets of a call's arguments and results in native memory.
  private static final long DATABASE = 0;
  private static final long FAMILY = 8;
  private static final long ERROR = 16;
  private static final long LENGTH = 24;
  private static final long KEY = 32;

  private NativeCachedGet() {}

  /// @throws CacheMissException also for any other failure, which the read from disk then reports
  static byte @Nullable [] get(
      RocksDB db, ColumnFamilyHandle family, ReadOptions options, byte[] key) {
    try (var arena = Arena.ofConfined()) {
      long call = arena.allocate(KEY + key.length, Long.BYTES).address();
      MEMORY.set(JAVA_LONG, call + DATABASE, db.getNativeHandle());
      MEMORY.set(JAVA_LONG, call + FAMILY, family.getNativeHandle());
      MemorySegment.copy(key, 0, MEMORY, JAVA_BYTE, call + KEY, key.length);
      long pinned =
          (long)
              GET.invokeExact(
                  call + DATABASE,
                  options.getNativeHandle(),
                  call + FAMILY,
                  call + KEY,
                  (long) key.length,
                  call + ERROR);
      long error = MEMORY.get(JAVA_LONG, call + ERROR);
      if (error == 0) {
        return pinned == 0 ? null : take(pinned, call + LENGTH);
      }
      FREE.invokeExact(error);
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new CairnException(ErrorCode.BUG, "cannot read through RocksDB's C API", e);
    }
    throw new CacheMissException();
  }

  private static byte[] take(long pinned, long lengthAddress) throws Throwable {
    try {
      long address = (long) VALUE.invokeExact(pinned, lengthAddress);
      byte[] value = new byte[(int) MEMORY.get(JAVA_LONG, lengthAddress)];
      MemorySegment.copy(MEMORY, JAVA_BYTE, address, value, 0, value.length);
      return value;
    } finally {
      UNPIN.invokeExact(pinned);
    }
  }
}
