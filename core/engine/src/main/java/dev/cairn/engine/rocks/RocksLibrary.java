package dev.cairn.engine.rocks;

import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// Gives access to RocksDB's native library inside its jar. A process that finds the library on
/// `java.library.path` loads it from there; otherwise it unpacks it at every start, which is slow.
public final class RocksLibrary {
  private RocksLibrary() {}

  /// Loads the library, which is slow, ahead of its first use. Other threads that need it wait.
  public static void preload() {
    try {
      RocksDB.loadLibrary();
    } catch (IllegalStateException _) {
      // The JVM is exiting, as after a failed start, and accepts no more temporary files.
    }
  }

  /// The library's file name on this platform.
  public static String fileName() {
    return Environment.getJniLibraryFileName("rocksdb");
  }

  /// Opens the library's content; the caller closes it. Null if the jar has none for this platform.
  public static @Nullable InputStream open() {
    return RocksDB.class.getResourceAsStream("/" + fileName());
  }
}
