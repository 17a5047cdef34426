package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the payload of a Region's Raft log entries.
///
/// ```
/// entry    = (nothing)                                          a new leader's first entry
///          | 0x01 version(8) count(4) (length(4) write){count}  client writes, see WriteCodec
///          | 0x02 index(8) term(8)                              compact the log up to here
///          | 0x03 split                                         see SplitCommand
///          | 0x04 prepare                                       see PrepareMerge
///          | 0x05 commit                                        see CommitMerge
///          | 0x06 rollback                                      see RollbackMerge
///          | 0x07 ingest                                        see IngestCommand
///          | 0x08 length(4) start length(4) end                 level 4: delete all data in a range
///          | 0x10                                               compute a checksum on every peer
/// ```
///
/// Numbers are big-endian; `version` is the epoch's version under which the writes were accepted.
/// Conf changes have their own entry kind in the log, see [ChangePeers].
public final class LogEntryCodec {
  static final byte WRITES = 1;
  static final byte COMPACT = 2;
  static final byte SPLIT = 3;
  static final byte PREPARE_MERGE = 4;
  static final byte COMMIT_MERGE = 5;
  static final byte ROLLBACK_MERGE = 6;
  static final byte INGEST = 7;
  static final byte DESTROY_RANGE = 8;
  static final byte CHECKSUM = 0x10;

  private static final int WRITES_HEADER = 1 + 8 + 4;

  private LogEntryCodec() {}

  /// A decoded entry.
  public sealed interface Decoded {
    /// Writes, each still encoded, accepted under `version`.
    record Writes(long version, List<ByteBuffer> writes) implements Decoded {}

    /// The log may be truncated up to `index`.
    record Compact(long index, long term) implements Decoded {}

    /// A split, which the package `split` decodes.
    record Splits(ByteBuffer payload) implements Decoded {}

    /// Starts merging this Region into another.
    record PreparesMerge(PrepareMerge prepare) implements Decoded {}

    /// Merges another Region into this one.
    record CommitsMerge(CommitMerge commit) implements Decoded {}

    /// Cancels the merge of this Region into another.
    record RollsBackMerge(RollbackMerge rollback) implements Decoded {}

    /// Ingests sorted files.
    record Ingests(IngestCommand ingest) implements Decoded {}

    /// Deletes all data of the Region in `range`.
    record DestroysRange(KeyRange range) implements Decoded {}

    /// Every peer computes a checksum of its data as of this entry. Changes nothing.
    record Checksum() implements Decoded {}

    /// A new leader's first entry.
    record Empty() implements Decoded {}
  }

  /// The size in bytes of an entry with these encoded writes.
  public static long writesSize(int count, long totalBytes) {
    return WRITES_HEADER + 4L * count + totalBytes;
  }

  /// Encodes a batch of writes.
  public static byte[] writes(long version, List<byte[]> writes, long totalBytes) {
    var buffer = ByteBuffer.allocate(Math.toIntExact(writesSize(writes.size(), totalBytes)));
    buffer.put(WRITES).putLong(version).putInt(writes.size());
    for (byte[] write : writes) {
      buffer.putInt(write.length).put(write);
    }
    return buffer.array();
  }

  /// Whether an entry holds client writes.
  public static boolean isWrites(byte[] data) {
    return data.length > 0 && data[0] == WRITES;
  }

  /// Encodes an entry that lets the log be truncated up to `index`.
  public static byte[] compact(long index, long term) {
    return ByteBuffer.allocate(1 + 16).put(COMPACT).putLong(index).putLong(term).array();
  }

  /// Whether the entry may be in the log tail of a merge source: it changes at most the data, and
  /// needs no file.
  public static boolean isAllowedInMergeTail(byte[] data) {
    return data.length == 0 || data[0] == WRITES || data[0] == CHECKSUM || data[0] == DESTROY_RANGE;
  }

  public static byte[] ingest(IngestCommand ingest) {
    return entry(INGEST, ingest.encode());
  }

  /// The ingest that an entry holds; null for any other entry, which is not decoded.
  public static @Nullable IngestCommand ingestOf(Entry entry) {
    return entry.kind() == EntryKind.NORMAL ? ingestOf(entry.data()) : null;
  }

  /// The same for the data of an entry that is no conf change.
  public static @Nullable IngestCommand ingestOf(byte[] data) {
    return data.length > 0
            && data[0] == INGEST
            && decode(data) instanceof Decoded.Ingests(var ingest)
        ? ingest
        : null;
  }

  public static byte[] split(byte[] payload) {
    return entry(SPLIT, payload);
  }

  public static byte[] prepareMerge(PrepareMerge prepare) {
    return entry(PREPARE_MERGE, prepare.encode());
  }

  public static byte[] commitMerge(CommitMerge commit) {
    return entry(COMMIT_MERGE, commit.encode());
  }

  public static byte[] rollbackMerge(RollbackMerge rollback) {
    return entry(ROLLBACK_MERGE, rollback.encode());
  }

  private static byte[] entry(byte kind, byte[] data) {
    return ByteBuffer.allocate(1 + data.length).put(kind).put(data).array();
  }

  public static byte[] destroyRange(KeyRange range) {
    var buffer =
        ByteBuffer.allocate(1 + 2 * Integer.BYTES + range.start().length() + range.end().length());
    WriteCodec.putBytes(buffer.put(DESTROY_RANGE), range.start().bytes());
    WriteCodec.putBytes(buffer, range.end().bytes());
    return buffer.array();
  }

  public static byte[] checksum() {
    return new byte[] {CHECKSUM};
  }

  /// Throws [UnknownFormatException] if a newer version wrote the entry, and another
  /// `CairnException` if it is damaged.
  public static Decoded decode(byte[] data) {
    if (data.length == 0) {
      return new Decoded.Empty();
    }
    var in = new FieldReader("Raft log entry", data);
    byte kind = in.readByte();
    return switch (kind) {
      case WRITES -> decodeWrites(in);
      case INGEST -> new Decoded.Ingests(IngestCommand.decode(in));
      case DESTROY_RANGE -> decodeDestroyRange(in);
      case CHECKSUM -> new Decoded.Checksum();
      case SPLIT -> new Decoded.Splits(in.readRestAsSlice());
      case PREPARE_MERGE -> new Decoded.PreparesMerge(PrepareMerge.decode(in.readRestAsSlice()));
      case COMMIT_MERGE -> new Decoded.CommitsMerge(CommitMerge.decode(in.readRestAsSlice()));
      case ROLLBACK_MERGE -> new Decoded.RollsBackMerge(RollbackMerge.decode(in.readRestAsSlice()));
      case COMPACT -> new Decoded.Compact(in.readLong(), in.readLong());
      default -> throw new UnknownFormatException("Raft log entry of unknown kind " + kind);
    };
  }

  private static Decoded decodeDestroyRange(FieldReader in) {
    var start = Key.of(in.readBytes());
    return new Decoded.DestroysRange(
        in.parse(in.readBytes(), end -> new KeyRange(start, Key.of(end))));
  }

  private static Decoded decodeWrites(FieldReader in) {
    long version = in.readLong();
    int count = in.readCount(Integer.BYTES);
    var writes = new ArrayList<ByteBuffer>(count);
    for (int i = 0; i < count; i++) {
      writes.add(in.readSlice());
    }
    return new Decoded.Writes(version, writes);
  }
}
