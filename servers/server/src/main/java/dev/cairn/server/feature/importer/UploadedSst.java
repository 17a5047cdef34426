package dev.cairn.server.feature.importer;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.rocks.SortedPairs;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.txn.TxnRules;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import kvproto.import_sstpb.SSTMeta;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// The import format for an uploaded SST file of MVCC data with TiKV's key layout. The chunks go
/// into a temporary file, because the SST can be verified and read only once it is complete.
final class UploadedSst implements ImportFormat<ByteString> {
  /// TiKV's prefix of data keys.
  private static final byte DATA_PREFIX = 'z';

  private final TxnRules rules;
  private final SSTMeta meta;
  private final SstImporter.TempFile tempFile;
  private final Disk.File file;
  private final CRC32 checksum = new CRC32();
  private long length;

  /// @param meta describes the complete file
  UploadedSst(TxnRules rules, SSTMeta meta, SstImporter.TempFile tempFile) throws IOException {
    this.rules = rules;
    this.meta = meta;
    this.tempFile = tempFile;
    this.file = tempFile.disk().openForWrite(tempFile.path());
  }

  private @Nullable ColumnFamily family() {
    return switch (meta.getCfName()) {
      case "", "default" -> ColumnFamily.DEFAULT;
      case "write" -> ColumnFamily.WRITE;
      default -> null;
    };
  }

  @Override
  public @Nullable String validate(Context context, ByteString chunk) {
    return family() == null
        ? "an SST file must be for the column family default or write, not " + meta.getCfName()
        : rules.validateApiVersion("upload", context);
  }

  @Override
  public void stage(ByteString chunk, StagedFile staged) throws IOException {
    for (var bytes : chunk.asReadOnlyByteBufferList()) {
      checksum.update(bytes.duplicate());
      int size = bytes.remaining();
      file.write(bytes, length);
      length += size;
    }
  }

  @Override
  public @Nullable String finish(Context context, StagedFile staged) throws IOException {
    var family = family();
    boolean isIntact = length == meta.getLength() && (int) checksum.getValue() == meta.getCrc32();
    if (family == null || !isIntact) {
      return "incomplete or corrupt SST file: received %d bytes with CRC-32 %08x, expected %d bytes with %08x"
          .formatted(length, checksum.getValue(), meta.getLength(), meta.getCrc32());
    }
    try (var pairs = SortedPairs.open(tempFile.disk(), tempFile.path())) {
      String invalid = null;
      while (invalid == null && pairs.next()) {
        invalid = stagePair(family, pairs, context, staged);
      }
      return invalid;
    } catch (CorruptionException | RecordException unreadable) {
      return String.valueOf(unreadable.getMessage());
    }
  }

  private @Nullable String stagePair(
      ColumnFamily family, SortedPairs pairs, Context context, StagedFile staged)
      throws IOException {
    byte[] sstKey = pairs.key();
    if (sstKey.length == 0 || sstKey[0] != DATA_PREFIX) {
      return "a key in the SST file does not begin with 'z', TiKV's data prefix";
    }
    byte[] version = Arrays.copyOfRange(sstKey, 1, sstKey.length);
    byte[] value = pairs.value();
    var key = StoredKeys.key(version);
    // Throws if the key is not an encoded transactional key, such as a raw key.
    byte[] _ = StoredKeys.clientKey(key);
    if (family == ColumnFamily.WRITE) {
      var _ = WriteRecord.decode(version, value);
    }
    staged.add(List.of(new Mutation.Put(family, version, value)));
    return rules.validateImport("upload", context, List.of(key));
  }

  @Override
  public void close() throws IOException {
    file.close();
    tempFile.disk().delete(tempFile.path());
  }
}
