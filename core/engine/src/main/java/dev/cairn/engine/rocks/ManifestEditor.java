package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.Invariant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// Removes a data file from a closed RocksDB by appending an edit to its MANIFEST. RocksDB's Java
/// API cannot remove a file of level 0, except by a compaction, which has to read it.
///
/// The MANIFEST is a sequence of 32 KiB blocks. A record does not cross a block boundary, and zeros
/// fill the rest of a block.
///
/// ```
/// record = masked CRC-32C of type and edit (4), length of edit (2), type (1), edit; little-endian
/// edit   = 6, level, file number, 200, column family id; all varints
///        | 401, blob file number, values, bytes, 0
/// ```
final class ManifestEditor {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final byte WHOLE_RECORD = 1;
  private static final byte FIRST_FRAGMENT = 2;
  private static final byte LAST_FRAGMENT = 4;
  private static final int DELETED_FILE_TAG = 6;
  private static final int COLUMN_FAMILY_TAG = 200;
  private static final int BLOB_GARBAGE_TAG = 401;

  private ManifestEditor() {}

  /// Atomic and durable. The database must have been closed normally, so that its MANIFEST ends
  /// with a complete record. RocksDB deletes the file itself when it is opened next.
  static void removeFile(Disk disk, Path directory, DataFile file, int familyId)
      throws IOException {
    appendEdit(
        disk,
        directory,
        DELETED_FILE_TAG,
        file.level(),
        file.number(),
        COLUMN_FAMILY_TAG,
        familyId);
  }

  /// The same for a blob file to which nothing refers: declares its remaining values garbage.
  static void removeFile(Disk disk, Path directory, BlobFile file) throws IOException {
    long values = file.values() - file.garbageValues();
    Invariant.check(values > 0, "RocksDB keeps a blob file that is all garbage");
    appendEdit(disk, directory, BLOB_GARBAGE_TAG, file.number(), values, file.liveBytes(), 0);
  }

  private static void appendEdit(Disk disk, Path directory, long... fields) throws IOException {
    var current =
        new String(WholeFiles.read(disk, directory.resolve("CURRENT")), StandardCharsets.US_ASCII);
    var manifest = directory.resolve(current.strip());
    var edit = new ByteArrayOutputStream();
    for (long value : fields) {
      writeVarint(edit, value);
    }
    var temporary = directory.resolve("edited-manifest.tmp");
    WholeFiles.write(disk, temporary, append(WholeFiles.read(disk, manifest), edit.toByteArray()));
    disk.rename(temporary, manifest);
    disk.syncDirectory(directory);
  }

  static byte[] append(byte[] manifest, byte[] edit) {
    var out = new ByteArrayOutputStream();
    out.writeBytes(manifest);
    int left = BLOCK_BYTES - manifest.length % BLOCK_BYTES;
    if (left < HEADER_BYTES) {
      out.writeBytes(new byte[left]);
      left = BLOCK_BYTES;
    }
    int fits = left - HEADER_BYTES;
    if (edit.length <= fits) {
      out.writeBytes(record(WHOLE_RECORD, edit, 0, edit.length));
    } else {
      out.writeBytes(record(FIRST_FRAGMENT, edit, 0, fits));
      out.writeBytes(record(LAST_FRAGMENT, edit, fits, edit.length - fits));
    }
    return out.toByteArray();
  }

  private static byte[] record(byte type, byte[] edit, int offset, int length) {
    var crc = new CRC32C();
    crc.update(type);
    crc.update(edit, offset, length);
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(MaskedCrc.of(crc))
        .putShort((short) length)
        .put(type)
        .put(edit, offset, length)
        .array();
  }

  private static void writeVarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    while (rest >= 0x80) {
      out.write((int) (rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    out.write((int) rest);
  }
}
