package dev.cairn.engine.rocks;

import static dev.cairn.engine.rocks.NativeApi.link;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.WriteBatch;

/// Adds a pair to a batch through RocksDB's C API, which reads it in place on the Java heap. JNI
/// would first copy it to native memory.
///
/// C's struct of a batch is the object that JNI's handle points to, and that of a column family
/// begins with the handle. That layout is private, so `RocksBatchTest` pins it.
final class NativeBatchPut {
  /// The JVM cannot pause during the call, so larger values must not use it.
  static final int VALUE_BYTES_MAX = 256 << 10;

  private static final MethodHandle PUT =
      link(
          "rocksdb_writebatch_put_cf",
          FunctionDescriptor.ofVoid(JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG),
          Linker.Option.critical(/* allowHeapAccess= */ true));

  private NativeBatchPut() {}

  static void put(WriteBatch batch, ColumnFamilyHandle family, byte[] key, ByteBuffer value) {
    try {
      PUT.invokeExact(
          batch.getNativeHandle(),
          MemorySegment.ofArray(new long[] {family.getNativeHandle()}),
          MemorySegment.ofArray(key),
          (long) key.length,
          MemorySegment.ofBuffer(value),
          (long) value.remaining());
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new CairnException(ErrorCode.BUG, "cannot write through RocksDB's C API", e);
    }
  }
}
