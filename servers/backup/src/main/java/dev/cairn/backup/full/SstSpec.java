package dev.cairn.backup.full;

import com.google.common.primitives.Bytes;
import dev.cairn.backup.br.BrCipher;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.Compression;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// What a backup in BR's format holds, and how its files are written.
///
/// @param level the compression level; 0 for the algorithm's default
public record SstSpec(Content content, Compression compression, int level, BrCipher cipher) {
  /// The kind of data. A backup of BR has only one.
  public sealed interface Content {}

  /// The newest version of each transactional key, with its original timestamps.
  ///
  /// @param afterTs for an incremental backup, the timestamp of the previous one; otherwise 0
  /// @param breaksAfter asks PD for the breaks in history after a timestamp
  public record Transactions(
      long afterTs, LongFunction<CompletableFuture<List<HistoryBreak>>> breaksAfter)
      implements Content {}

  /// The raw pairs of one column family that have not expired.
  ///
  /// @param stored the store's format
  /// @param written the format of the files: the same, or V2
  /// @param nowSeconds the cluster's time
  public record RawPairs(ColumnFamily family, RawFormat stored, RawFormat written, long nowSeconds)
      implements Content {
    private static final byte[] DEFAULT_KEYSPACE = {'r', 0, 0, 0};
    private static final byte[] DEFAULT_KEYSPACE_END = {'r', 0, 0, 1};

    /// Whether pairs of API V1 are written as those of the default keyspace of API V2.
    boolean converts() {
      return stored != written;
    }

    /// A client's key as a client of the restored cluster names it.
    byte[] writtenKey(byte[] key) {
      return converts() ? Bytes.concat(DEFAULT_KEYSPACE, key) : key;
    }

    /// The same for a range.
    KeyRange writtenRange(KeyRange keys) {
      byte[] end =
          converts() && keys.end().isEmpty()
              ? DEFAULT_KEYSPACE_END
              : writtenKey(keys.end().bytes());
      return new KeyRange(Key.of(writtenKey(keys.start().bytes())), Key.of(end));
    }
  }
}
