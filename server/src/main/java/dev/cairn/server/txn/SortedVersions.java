package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.rocks.SortedPairs;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.bulk.BulkLoad;
import dev.cairn.server.bulk.PairKind;
import dev.cairn.server.bulk.StagedFile;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import kvproto.import_sstpb.SSTMeta;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// The import format for an uploaded SST file of MVCC data with TiKV's key layout. The chunks go
/// into a temporary file, because the SST can be verified and read only once it is complete.
final class SortedVersions implements PairKind<ByteString> {
  /// TiKV's prefix of data keys.
  private static final byte DATA = 'z';

  private final TxnRules rules;
  private final SSTMeta meta;
  private final BulkLoad.Scratch scratch;
  private final Disk.File file;
  private final CRC32 checksum = new CRC32();
  private long length;

  /// @param meta describes the complete file
  SortedVersions(TxnRules rules, SSTMeta meta, BulkLoad.Scratch scratch) throws IOException {
    this.rules = rules;
    this.meta = meta;
    this.scratch = scratch;
    this.file = scratch.disk().openForWrite(scratch.path());
  }

  private @Nullable ColumnFamily family() {
    return switch (meta.getCfName()) {
      case "", "default" -> ColumnFamily.DEFAULT;
      case "write" -> ColumnFamily.WRITE;
      default -> null;
    };
  }

  @Override
  public @Nullable String refuse(Context context, ByteString piece) {
    return family() == null
        ? "an SST file must be for the column family default or write, not " + meta.getCfName()
        : rules.refuse("upload", context);
  }

  @Override
  public void stage(ByteString piece, StagedFile staged) throws IOException {
    for (var bytes : piece.asReadOnlyByteBufferList()) {
      checksum.update(bytes.duplicate());
      int size = bytes.remaining();
      file.write(bytes, length);
      length += size;
    }
  }

  @Override
  public @Nullable String end(Context context, StagedFile staged) throws IOException {
    var family = family();
    boolean isWhole = length == meta.getLength() && (int) checksum.getValue() == meta.getCrc32();
    if (family == null || !isWhole) {
      return "incomplete or corrupt SST file: received %d bytes with CRC-32 %08x, expected %d bytes with %08x"
          .formatted(length, checksum.getValue(), meta.getLength(), meta.getCrc32());
    }
    try (var pairs = SortedPairs.open(scratch.path())) {
      String wrong = null;
      while (wrong == null && pairs.next()) {
        wrong = take(family, pairs, context, staged);
      }
      return wrong;
    } catch (CorruptionException | RecordException unreadable) {
      return String.valueOf(unreadable.getMessage());
    }
  }

  private @Nullable String take(
      ColumnFamily family, SortedPairs pairs, Context context, StagedFile staged)
      throws IOException {
    byte[] inFile = pairs.key();
    if (inFile.length == 0 || inFile[0] != DATA) {
      return "a key in the SST file does not begin with 'z', TiKV's data prefix";
    }
    byte[] version = Arrays.copyOfRange(inFile, 1, inFile.length);
    byte[] value = pairs.value();
    var key = StoredKeys.key(version);
    // Throws if the key is not an encoded transactional key, such as a raw key.
    byte[] _ = StoredKeys.clientKey(key);
    if (family == ColumnFamily.WRITE) {
      var _ = WriteRecord.decode(version, value);
    }
    staged.add(List.of(new Mutation.Put(family, version, value)));
    return rules.refuseWrites("upload", context, List.of(key));
  }

  @Override
  public void close() throws IOException {
    file.close();
    scratch.disk().delete(scratch.path());
  }
}
