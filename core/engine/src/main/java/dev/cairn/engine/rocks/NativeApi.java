package dev.cairn.engine.rocks;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Links the functions of RocksDB's C API, for what JNI lacks or does slowly. Pointers are passed
/// as numbers, which need no allocation.
@SuppressWarnings("restricted") // the launcher enables native access
final class NativeApi {
  /// False if the library does not export the C API, as on Windows, or native access is not
  /// enabled.
  static final boolean IS_AVAILABLE =
      NativeApi.class.getModule().isNativeAccessEnabled()
          && ValueLayout.ADDRESS.byteSize() == Long.BYTES
          && SymbolLookup.loaderLookup().find("rocksdb_iter_next").isPresent();

  /// The whole address space, in which a pointer is an offset.
  static final MemorySegment MEMORY =
      IS_AVAILABLE ? MemorySegment.NULL.reinterpret(Long.MAX_VALUE) : MemorySegment.NULL;

  /// Makes a call cheaper. The JVM cannot pause while it runs.
  static final Linker.Option NEVER_BLOCKS = Linker.Option.critical(false);

  private NativeApi() {}

  static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    return Linker.nativeLinker()
        .downcallHandle(SymbolLookup.loaderLookup().findOrThrow(name), type, options);
  }
}
