package dev.cairn.cli.backup;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.ProgressListener;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.restore.BackupSource;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.tools.undo.Pair;
import dev.cairn.tools.undo.RangeState;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys of a range, sorted in a scratch engine. Expired pairs count as missing.
///
/// @param codec that of all its keys
/// @param format that of its values; transactional values have no metadata, as in `V1`
/// @param nowSeconds the cluster's Unix time, asked only for pairs that expire
record ScratchRange(Engine scratch, KeyCodec codec, RawFormat format, LongSupplier nowSeconds)
    implements RangeState {
  private static final ColumnFamily TABLE = ColumnFamily.DEFAULT;

  /// Copies all keys of `source`.
  void load(BackupSource source, ProgressListener progress) {
    var parts = source.parts();
    progress.begin("read", parts.size());
    for (var part : parts) {
      source.read(part, this::store);
      progress.advance(1, part.dataBytes());
    }
  }

  /// Adds or replaces transactional keys.
  void put(List<Pair> pairs) {
    try (var batch = scratch.batch()) {
      for (var pair : pairs) {
        batch.put(
            TABLE, codec.toStored(codec.toWire(pair.key())).bytes(), pair.value().toByteArray());
      }
      scratch.write(batch);
    }
  }

  /// Adds or replaces the keys of a backup's records.
  void store(List<BackupRecord> records) {
    try (var batch = scratch.batch()) {
      for (var record : records) {
        if (record instanceof BackupRecord.Version(var key, _, var value, _, _) && value != null) {
          batch.put(TABLE, key.bytes(), value);
        } else if (record instanceof BackupRecord.Raw(_, var key, var value) && value != null) {
          batch.put(TABLE, key.bytes(), value);
        }
      }
      scratch.write(batch);
    }
  }

  @Override
  public Stream<Pair> pairs() {
    var cursor = scratch.cursor(TABLE, KeyRange.ALL);
    var pairs =
        new AbstractIterator<Pair>() {
          private boolean isValid = cursor.seekToFirst();

          @Override
          protected @Nullable Pair computeNext() {
            while (isValid) {
              var pair = decode(cursor.key(), cursor.value());
              isValid = cursor.next();
              if (pair != null) {
                return pair;
              }
            }
            return endOfData();
          }
        };
    return Streams.stream(pairs).onClose(cursor::close);
  }

  private @Nullable Pair decode(byte[] storedKey, byte[] stored) {
    long expiry = format.expiry(stored);
    if (!format.isLive(stored, expiry == RawFormat.NEVER ? 0 : nowSeconds.getAsLong())) {
      return null;
    }
    var key = codec.toUser(codec.firstFrom(Key.of(storedKey)));
    return new Pair(key, ByteString.copyFrom(format.value(stored)), expiry);
  }
}
