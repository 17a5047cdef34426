package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadSet;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.store.region.DataKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes one client write within a log entry.
///
/// ```
/// write    = 0x01 count(4) mutation{count}
///          | 0x02 family(1) bytes expected bytes        compare and swap: key, expected value, new value
///          | 0x03 timed family(1) bytes expected bytes  compare and swap of values with a TTL
///          | 0x04 timed family(1) count(4) bytes{count} delete the keys that have expired
///          | 0x05 flashback(8) count(4) mutation{count} like 0x01, as part of a flashback
///          | 0x06 flashback(8) begins(1)                a flashback begins (1) or ends (0)
///          | 0x07 bytes write                           GC (level 2): safe points, then a 0x01
///          | 0x08 timed guard write                     level 3: see GuardCodec, then a 0x01
/// mutation = 0x01 family(1) bytes bytes                 put: key, value
///          | 0x02 family(1) bytes                       delete: key
///          | 0x03 family(1) bytes bytes                 delete range: start, end
/// expected = 0x00 | 0x01 bytes
/// timed    = format(1) now(8)                          see RawFormat; seconds since 1970
/// bytes    = length(4) byte{length}
/// family   = 0 default, 1 lock, 2 write
/// ```
///
/// A flashback is identified by its start timestamp. Numbers are big-endian. Keys already have the
/// engine's data prefix, so apply copies them unchanged.
public final class WriteCodec {
  private static final byte MUTATE = 1;
  private static final byte SWAP = 2;
  private static final byte SWAP_WITH_TTL = 3;
  private static final byte DELETE_EXPIRED = 4;
  private static final byte MUTATE_IN_FLASHBACK = 5;
  private static final byte FLASHBACK = 6;
  private static final byte COLLECT_GARBAGE = 7;
  private static final byte GUARDED = 8;
  private static final int TTL_HEADER_BYTES = 1 + 8;

  /// A key or mutation has at least a length.
  private static final int ITEM_BYTES_MIN = Integer.BYTES;

  private static final byte PUT = 1;
  private static final byte DELETE = 2;
  private static final byte DELETE_RANGE = 3;
  private static final ColumnFamily[] FAMILIES = {
    ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE
  };

  private WriteCodec() {}

  /// Returns the command's first key outside the Region, or null. A range must lie inside the
  /// Region; an empty end means the Region's end.
  public static byte @Nullable [] firstKeyOutside(WriteCommand command, Region region) {
    return switch (command) {
      case WriteCommand.Mutate(var mutations, _) -> {
        for (var mutation : mutations) {
          byte[] outside = keyOutside(mutation, region);
          if (outside != null) {
            yield outside;
          }
        }
        yield null;
      }
      case WriteCommand.Flashback _ -> null;
      case WriteCommand.Guarded guarded -> firstKeyOutside(guarded.changes(), region);
      case WriteCommand.CollectGarbage gc -> firstKeyOutside(gc.deletions(), region);
      case WriteCommand.CompareAndSwap swap ->
          region.range().contains(Key.of(swap.key())) ? null : swap.key();
      case WriteCommand.DeleteExpired delete -> {
        for (byte[] key : delete.keys()) {
          if (!region.range().contains(Key.of(key))) {
            yield key;
          }
        }
        yield null;
      }
    };
  }

  private static byte @Nullable [] keyOutside(Mutation mutation, Region region) {
    return switch (mutation) {
      case Mutation.Put(_, var key, _) -> region.range().contains(Key.of(key)) ? null : key;
      case Mutation.Delete(_, var key) -> region.range().contains(Key.of(key)) ? null : key;
      case Mutation.DeleteRange(_, var start, var end) -> {
        if (!region.range().contains(Key.of(start))) {
          yield start;
        }
        var last = region.range().end();
        boolean inside = last.isEmpty() || (end.length > 0 && Key.of(end).compareTo(last) <= 0);
        yield inside || end.length == 0 ? null : end;
      }
    };
  }

  /// Encodes a command for a Region.
  public static byte[] encode(WriteCommand command, Region region) {
    return switch (command) {
      case WriteCommand.Mutate mutate -> encode(mutate, region);
      case WriteCommand.Flashback(long startTs, boolean begins) ->
          ByteBuffer.allocate(1 + 8 + 1)
              .put(FLASHBACK)
              .putLong(startTs)
              .put((byte) (begins ? 1 : 0))
              .array();
      case WriteCommand.CollectGarbage gc -> {
        byte[] safePoints = gc.safePoints().encode();
        byte[] deletions = encode(gc.deletions(), region);
        var buffer = ByteBuffer.allocate(1 + 4 + safePoints.length + deletions.length);
        putBytes(buffer.put(COLLECT_GARBAGE), safePoints);
        yield buffer.put(deletions).array();
      }
      case WriteCommand.CompareAndSwap swap -> encode(swap);
      case WriteCommand.Guarded guarded -> {
        byte[] changes = encode(guarded.changes(), region);
        var buffer =
            ByteBuffer.allocate(1 + TTL_HEADER_BYTES + GuardCodec.size(guarded) + changes.length);
        putTtlHeader(buffer.put(GUARDED), guarded.reads().format(), guarded.reads().nowSeconds());
        GuardCodec.put(buffer, guarded);
        yield buffer.put(changes).array();
      }
      case WriteCommand.DeleteExpired delete -> encode(delete);
    };
  }

  private static byte[] encode(WriteCommand.Mutate mutate, Region region) {
    int size = 1 + 8 + 4;
    for (var mutation : mutate.mutations()) {
      size += size(mutation, region);
    }
    boolean outsideFlashback = mutate.flashback() == 0;
    var buffer = ByteBuffer.allocate(outsideFlashback ? size - 8 : size);
    if (outsideFlashback) {
      buffer.put(MUTATE);
    } else {
      buffer.put(MUTATE_IN_FLASHBACK).putLong(mutate.flashback());
    }
    buffer.putInt(mutate.mutations().size());
    for (var mutation : mutate.mutations()) {
      switch (mutation) {
        case Mutation.Put(var family, var key, var value) -> {
          putKey(buffer.put(PUT).put(code(family)), key);
          putBytes(buffer, value);
        }
        case Mutation.Delete(var family, var key) ->
            putKey(buffer.put(DELETE).put(code(family)), key);
        case Mutation.DeleteRange(var family, var start, var end) -> {
          putKey(buffer.put(DELETE_RANGE).put(code(family)), start);
          putBytes(buffer, engineEnd(end, region));
        }
      }
    }
    return buffer.array();
  }

  private static int size(Mutation mutation, Region region) {
    return switch (mutation) {
      case Mutation.Put(_, var key, var value) -> 2 + 4 + 1 + key.length + 4 + value.length;
      case Mutation.Delete(_, var key) -> 2 + 4 + 1 + key.length;
      case Mutation.DeleteRange(_, var start, var end) ->
          2 + 4 + 1 + start.length + 4 + engineEnd(end, region).length;
    };
  }

  private static byte[] engineEnd(byte[] end, Region region) {
    return end.length > 0 ? DataKeys.encode(end) : DataKeys.encode(region.range()).end().bytes();
  }

  private static byte[] encode(WriteCommand.CompareAndSwap swap) {
    byte[] expected = swap.expected();
    boolean hasTtl = swap.format().hasExpiry();
    int size =
        1
            + (hasTtl ? TTL_HEADER_BYTES : 0)
            + 1
            + 4
            + 1
            + swap.key().length
            + 1
            + 4
            + swap.value().length
            + (expected == null ? 0 : 4 + expected.length);
    var buffer = ByteBuffer.allocate(size);
    if (hasTtl) {
      putTtlHeader(buffer.put(SWAP_WITH_TTL), swap.format(), swap.nowSeconds());
    } else {
      buffer.put(SWAP);
    }
    putKey(buffer.put(code(swap.family())), swap.key());
    if (expected == null) {
      buffer.put((byte) 0);
    } else {
      putBytes(buffer.put((byte) 1), expected);
    }
    putBytes(buffer, swap.value());
    return buffer.array();
  }

  private static byte[] encode(WriteCommand.DeleteExpired delete) {
    int size = 1 + TTL_HEADER_BYTES + 1 + 4;
    for (byte[] key : delete.keys()) {
      size += 4 + 1 + key.length;
    }
    var buffer = ByteBuffer.allocate(size).put(DELETE_EXPIRED);
    putTtlHeader(buffer, delete.format(), delete.nowSeconds());
    buffer.put(code(delete.family())).putInt(delete.keys().size());
    for (byte[] key : delete.keys()) {
      putKey(buffer, key);
    }
    return buffer.array();
  }

  private static void putTtlHeader(ByteBuffer buffer, RawFormat format, long nowSeconds) {
    buffer.put(format.code()).putLong(nowSeconds);
  }

  static byte code(ColumnFamily family) {
    return switch (family) {
      case DEFAULT -> 0;
      case LOCK -> 1;
      case WRITE -> 2;
      case RAFT ->
          throw new IllegalArgumentException("cannot write data to the raft column family");
    };
  }

  private static void putKey(ByteBuffer buffer, byte[] key) {
    buffer.putInt(key.length + 1).put(DataKeys.PREFIX).put(key);
  }

  static void putBytes(ByteBuffer buffer, byte[] bytes) {
    buffer.putInt(bytes.length).put(bytes);
  }

  /// A conditional write, evaluated at apply time. Its keys are engine keys.
  sealed interface ConditionalWrite {
    /// Sets the value if the current client-visible value equals the expected one.
    @SuppressWarnings("ArrayRecordComponent") // read once, while applying
    record Swap(
        ColumnFamily family,
        byte[] key,
        byte @Nullable [] expected,
        byte[] value,
        RawFormat format,
        long nowSeconds)
        implements ConditionalWrite {}

    /// Applies the encoded write `changes` if `reads`, which has client keys, is unchanged.
    record Guarded(ReadSet reads, List<Receipt> receipts, ByteBuffer changes)
        implements ConditionalWrite {}

    /// Deletes the keys whose values have expired.
    record Expire(ColumnFamily family, List<byte[]> keys, RawFormat format, long nowSeconds)
        implements ConditionalWrite {}
  }

  /// Whether the encoded write needs its own log entry. A flashback write does, because an entry is
  /// accepted or rejected as a whole. A GC write does, because apply reads safe points only from
  /// the first write of an entry. A conditional write does, because it must read exactly the state
  /// that is durable with the preceding applied index. Otherwise a replay after a crash could see
  /// later writes and give a different result.
  public static boolean needsOwnEntry(byte[] write) {
    return write[0] != MUTATE;
  }

  /// Whether the encoded write is conditional, that is, evaluated at apply time.
  public static boolean isConditional(ByteBuffer write) {
    return switch (reader(write).readByte()) {
      case MUTATE, MUTATE_IN_FLASHBACK, FLASHBACK, COLLECT_GARBAGE -> false;
      default -> true;
    };
  }

  /// Decodes a write that begins or ends a flashback; null for any other.
  public static WriteCommand.@Nullable Flashback flashback(ByteBuffer write) {
    var in = reader(write);
    return in.readByte() == FLASHBACK
        ? new WriteCommand.Flashback(in.readLong(), in.readByte() != 0)
        : null;
  }

  /// The start timestamp of the flashback that the encoded write belongs to, or 0 if none.
  public static long flashbackStartTs(ByteBuffer write) {
    var in = reader(write);
    return in.readByte() == MUTATE_IN_FLASHBACK ? in.readLong() : 0;
  }

  /// The safe points of a GC write; null for any other.
  public static @Nullable GcSafePoints gcSafePoints(ByteBuffer write) {
    var in = reader(write);
    return in.readByte() == COLLECT_GARBAGE ? in.parse(in.readBytes(), GcSafePoints::decode) : null;
  }

  /// Decodes a conditional write.
  static ConditionalWrite decodeConditional(ByteBuffer write) {
    var in = reader(write);
    byte kind = in.readByte();
    return switch (kind) {
      case SWAP -> decodeSwap(in, RawFormat.V1, 0);
      case SWAP_WITH_TTL -> decodeSwap(in, readFormat(in), in.readLong());
      case GUARDED ->
          new ConditionalWrite.Guarded(
              GuardCodec.readReadSet(in, readFormat(in), in.readLong()),
              GuardCodec.readReceipts(in),
              in.readRestAsSlice());
      case DELETE_EXPIRED -> decodeExpire(in, readFormat(in), in.readLong());
      default -> throw new UnknownFormatException("write of unknown kind " + kind);
    };
  }

  private static ConditionalWrite decodeSwap(FieldReader in, RawFormat format, long nowSeconds) {
    var family = readFamily(in);
    byte[] key = readKey(in);
    byte[] expected = in.readByte() == 0 ? null : in.readBytes();
    return new ConditionalWrite.Swap(family, key, expected, in.readBytes(), format, nowSeconds);
  }

  private static ConditionalWrite decodeExpire(FieldReader in, RawFormat format, long nowSeconds) {
    var family = readFamily(in);
    int count = in.readCount(ITEM_BYTES_MIN);
    var keys = new ArrayList<byte[]>(count);
    for (int i = 0; i < count; i++) {
      keys.add(readKey(in));
    }
    return new ConditionalWrite.Expire(family, keys, format, nowSeconds);
  }

  /// A reader positioned at the mutation count of an unconditional write.
  private static FieldReader skipHeader(ByteBuffer write) {
    var in = reader(write);
    byte header = in.readByte();
    if (header == COLLECT_GARBAGE) {
      var _ = in.readBytes();
      header = in.readByte();
    }
    if (header == MUTATE_IN_FLASHBACK) {
      var _ = in.readLong();
    }
    return in;
  }

  /// Decodes the mutations of an unconditional write, with client keys. Empty ranges are left out.
  static List<Mutation> decodeMutations(ByteBuffer write) {
    var in = skipHeader(write);
    int count = in.readCount(ITEM_BYTES_MIN);
    var mutations = new ArrayList<Mutation>(count);
    for (int i = 0; i < count; i++) {
      byte kind = in.readByte();
      var family = readFamily(in);
      byte[] key = readKey(in);
      switch (kind) {
        case PUT -> mutations.add(new Mutation.Put(family, DataKeys.decode(key), in.readBytes()));
        case DELETE -> mutations.add(new Mutation.Delete(family, DataKeys.decode(key)));
        case DELETE_RANGE -> {
          byte[] end = in.readBytes();
          if (Key.of(key).compareTo(Key.of(end)) < 0) {
            // The engine key after all data decodes to the empty, unbounded end.
            mutations.add(
                new Mutation.DeleteRange(family, DataKeys.decode(key), DataKeys.decode(end)));
          }
        }
        default -> throw new UnknownFormatException("mutation of unknown kind " + kind);
      }
    }
    return mutations;
  }

  /// Puts the mutations of an encoded write into a batch.
  public static void applyMutations(ByteBuffer write, WriteBatch batch) {
    var in = skipHeader(write);
    int count = in.readCount(ITEM_BYTES_MIN);
    for (int i = 0; i < count; i++) {
      byte kind = in.readByte();
      var family = readFamily(in);
      switch (kind) {
        case PUT -> batch.put(family, readKey(in), in.readSlice());
        case DELETE -> batch.delete(family, readKey(in));
        case DELETE_RANGE -> {
          var start = Key.of(readKey(in));
          var end = Key.of(in.readBytes());
          if (start.compareTo(end) < 0) {
            batch.deleteRange(family, new KeyRange(start, end));
          }
        }
        default -> throw new UnknownFormatException("mutation of unknown kind " + kind);
      }
    }
  }

  private static FieldReader reader(ByteBuffer write) {
    return new FieldReader("write in a Raft log entry", write);
  }

  static ColumnFamily readFamily(FieldReader in) {
    int code = in.readByte();
    if (code < 0 || code >= FAMILIES.length) {
      throw in.corrupt("unknown column family " + code);
    }
    return FAMILIES[code];
  }

  private static RawFormat readFormat(FieldReader in) {
    return in.parse(in.readByte(), RawFormat::ofCode);
  }

  /// Reads an engine key.
  private static byte[] readKey(FieldReader in) {
    byte[] key = in.readBytes();
    if (key.length == 0 || key[0] != DataKeys.PREFIX) {
      throw in.corrupt("a key lacks the data prefix");
    }
    return key;
  }
}
