package dev.cairn.engine.rocks;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import java.lang.foreign.FunctionDescriptor;
import org.rocksdb.Cache;
import org.rocksdb.WriteBufferManager;

/// Changes memory limits through RocksDB's C API, because JNI has no methods for that. A JNI handle
/// of these objects points to a `shared_ptr`, which is also all that their C structs hold. That
/// layout is private, so `RocksReconfigureTest` pins it.
final class NativeLimits {
  private NativeLimits() {}

  /// Evicts entries until they fit.
  static void setCapacity(Cache cache, long bytes) {
    call("rocksdb_cache_set_capacity", cache.getNativeHandle(), bytes);
  }

  /// The next write starts a flush if the memtables exceed the new limit.
  static void setBufferSize(WriteBufferManager memtables, long bytes) {
    call("rocksdb_write_buffer_manager_set_buffer_size", memtables.getNativeHandle(), bytes);
  }

  private static void call(String function, long handle, long bytes) {
    Invariant.check(NativeApi.IS_AVAILABLE, "RocksDB's C API is not available");
    var setter = NativeApi.link(function, FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG));
    try {
      setter.invokeExact(handle, bytes);
    } catch (Throwable e) {
      throw new CairnException(ErrorCode.BUG, "cannot call " + function, e);
    }
  }
}
