package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.cipher.FileCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Removes what a power loss can leave of unsynced writes to a closed, encrypted engine. RocksDB
/// skips the zeros of blocks that were never written, but decrypted they look like corruption.
public final class TornEncryptedFiles {
  /// Ciphertext does not end with this many zeros by chance.
  private static final int UNWRITTEN_BYTES_MIN = 12;

  /// The last synced record may end with a few. RocksDB ignores a rest of up to six bytes.
  private static final int KEPT_ZEROS = 6;

  private static final int SEARCHED_BYTES_MAX = 4 << 20;

  private TornEncryptedFiles() {}

  /// For an engine without a write-ahead log.
  ///
  /// @param stored the disk without decryption
  public static void discard(Disk stored, Path directory) throws IOException {
    for (var name : stored.list(directory)) {
      if (name.matches("\\d+\\.log")) {
        deleteUnusedWal(stored, directory.resolve(name));
      } else if (name.matches("MANIFEST-\\d+")) {
        trimManifest(stored, directory.resolve(name));
      }
    }
  }

  /// RocksDB creates the file anyway, and never syncs its header.
  private static void deleteUnusedWal(Disk stored, Path path) throws IOException {
    try (var file = stored.openForRead(path)) {
      if (file.size() <= FileCipher.HEADER_BYTES) {
        stored.delete(path);
      }
    }
  }

  /// That uses no key stream again, because RocksDB starts a new MANIFEST when it opens.
  private static void trimManifest(Disk stored, Path path) throws IOException {
    try (var file = stored.openForWrite(path)) {
      var tail = new byte[Math.clamp(file.size() - FileCipher.HEADER_BYTES, 0, SEARCHED_BYTES_MAX)];
      file.read(ByteBuffer.wrap(tail), file.size() - tail.length);
      int zeros = 0;
      while (zeros < tail.length && tail[tail.length - 1 - zeros] == 0) {
        zeros++;
      }
      if (zeros >= UNWRITTEN_BYTES_MIN) {
        file.truncate(file.size() - zeros + KEPT_ZEROS);
        file.sync();
      }
    }
  }
}
