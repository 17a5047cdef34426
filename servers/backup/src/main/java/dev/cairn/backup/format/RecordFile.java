package dev.cairn.backup.format;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.engine.ColumnFamily;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes and reads the files that hold records.
///
/// ```
/// payload = batch*
/// batch   = version(8) index(8) ordinal(4) stamp(8) count(4) record{count}
/// record  = 0x01 key commitTs(8) imported(1) value     a version
///         | 0x02 start end                             all versions in a range are deleted
///         | 0x03 family(1) key value                   a raw pair
///         | 0x04 family(1) start end                   all raw pairs in a range are deleted
///         | 0x05 key commitTs(8) imported(1) value     a lost version, with a deletion as its value
/// key, start, end, value = length(4) byte{length}      a value of length -1 is a deletion
/// family  = 0 default, 1 lock, 2 write
/// ```
public final class RecordFile {
  /// Writers start a new file at this many bytes of keys and values, or at [#targetBytes].
  public static final int TARGET_BYTES = 8 << 20;

  private static final int TARGET_BYTES_MIN = 1 << 20;

  /// Up to four writers share memory, and each holds a file's data four times while it encodes.
  private static final int FILES_IN_MEMORY = 16;

  private static final byte VERSION = 1;
  private static final byte VERSIONS_DELETED = 2;
  private static final byte RAW = 3;
  private static final byte RAW_DELETED = 4;
  private static final byte LOST_VERSION = 5;
  private static final int BATCH_HEADER_BYTES = 32;
  private static final int RECORD_OVERHEAD_MAX = 18;
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE);

  private RecordFile() {}

  /// The size at which writers that share `memoryBytes` start a new file.
  public static int targetBytes(long memoryBytes) {
    return Math.clamp(memoryBytes / FILES_IN_MEMORY, TARGET_BYTES_MIN, TARGET_BYTES);
  }

  public static FileRef write(ExternalStorage storage, String name, List<RecordBatch> batches) {
    long records = 0;
    long dataBytes = 0;
    boolean hasRangeDeletions = false;
    for (var batch : batches) {
      for (var record : batch.records()) {
        records++;
        dataBytes += record.size();
        hasRangeDeletions |=
            record instanceof BackupRecord.VersionsDeleted
                || record instanceof BackupRecord.RawDeleted;
      }
    }
    long bound =
        dataBytes + records * RECORD_OVERHEAD_MAX + (long) batches.size() * BATCH_HEADER_BYTES;
    var out = ByteBuffer.allocate(Math.toIntExact(bound));
    for (var batch : batches) {
      var position = batch.position();
      out.putLong(position.version()).putLong(position.index()).putInt(position.ordinal());
      out.putLong(batch.stamp()).putInt(batch.records().size());
      batch.records().forEach(record -> put(out, record));
    }
    byte[] file = Envelope.seal(Envelope.Kind.DATA, out.array(), out.position());
    storage.write(name, file);
    return new FileRef(
        name, file.length, Envelope.checksum(file), records, dataBytes, hasRangeDeletions);
  }

  private static void put(ByteBuffer out, BackupRecord record) {
    switch (record) {
      case BackupRecord.Version(var key, var commitTs, var value, var imported, var lost) -> {
        putBytes(out.put(lost ? LOST_VERSION : VERSION), key.bytes());
        putBytes(out.putLong(commitTs).put((byte) (imported ? 1 : 0)), value);
      }
      case BackupRecord.VersionsDeleted(var range) -> putRange(out.put(VERSIONS_DELETED), range);
      case BackupRecord.Raw(var family, var key, var value) -> {
        putBytes(out.put(RAW).put((byte) FAMILIES.indexOf(family)), key.bytes());
        putBytes(out, value);
      }
      case BackupRecord.RawDeleted(var family, var range) ->
          putRange(out.put(RAW_DELETED).put((byte) FAMILIES.indexOf(family)), range);
    }
  }

  private static void putRange(ByteBuffer out, KeyRange range) {
    putBytes(out, range.start().bytes());
    putBytes(out, range.end().bytes());
  }

  private static void putBytes(ByteBuffer out, byte @Nullable [] bytes) {
    if (bytes == null) {
      out.putInt(-1);
    } else {
      out.putInt(bytes.length).put(bytes);
    }
  }

  /// Reads a file. Throws [StorageException] unless it is intact and the one that `ref` describes.
  public static List<RecordBatch> read(ExternalStorage storage, FileRef ref) {
    var where =
        "backup file "
            + Printable.of(ref.name().getBytes(StandardCharsets.UTF_8))
            + " in "
            + storage.location();
    byte[] file = storage.read(ref.name());
    if (file == null) {
      throw new StorageException(where + " is missing");
    }
    var in = ByteBuffer.wrap(Envelope.open(Envelope.Kind.DATA, file, where));
    if (file.length != ref.size() || Envelope.checksum(file) != ref.checksum()) {
      throw new UnusableDataException(
          where + " is not the file that the manifest lists; it may be from another backup");
    }
    try {
      var batches = new ArrayList<RecordBatch>();
      while (in.hasRemaining()) {
        var position = new Position(in.getLong(), in.getLong(), in.getInt());
        long stamp = in.getLong();
        var records = new ArrayList<BackupRecord>();
        for (long count = Integer.toUnsignedLong(in.getInt()); count > 0; count--) {
          records.add(record(in));
        }
        batches.add(new RecordBatch(position, stamp, records));
      }
      return batches;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new UnusableDataException(
          where + " is corrupt: invalid record before offset " + in.position(), e);
    }
  }

  private static BackupRecord record(ByteBuffer in) {
    byte kind = in.get();
    return switch (kind) {
      case VERSION, LOST_VERSION -> {
        var key = key(in);
        long commitTs = in.getLong();
        boolean imported = in.get() != 0;
        yield new BackupRecord.Version(key, commitTs, value(in), imported, kind == LOST_VERSION);
      }
      case VERSIONS_DELETED -> new BackupRecord.VersionsDeleted(new KeyRange(key(in), key(in)));
      case RAW -> new BackupRecord.Raw(family(in), key(in), value(in));
      case RAW_DELETED -> new BackupRecord.RawDeleted(family(in), new KeyRange(key(in), key(in)));
      default -> throw new IllegalArgumentException("unknown record kind");
    };
  }

  private static ColumnFamily family(ByteBuffer in) {
    int code = in.get();
    if (code < 0 || code >= FAMILIES.size()) {
      throw new IllegalArgumentException("unknown column family");
    }
    return FAMILIES.get(code);
  }

  private static Key key(ByteBuffer in) {
    return Key.of(bytes(in, in.getInt()));
  }

  private static byte @Nullable [] value(ByteBuffer in) {
    int length = in.getInt();
    return length == -1 ? null : bytes(in, length);
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("invalid length");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
