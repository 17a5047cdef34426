package dev.cairn.server.feature.importer;

import com.google.protobuf.ByteString;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.server.txn.TxnRules;
import java.io.IOException;
import java.util.List;
import kvproto.import_sstpb.Pair;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.WriteBatch;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// The import format for MVCC versions. Each is written as if a transaction had started and
/// committed at the batch's commit ts. Locks and existing versions are not checked.
record TxnImportFormat(TxnRules rules) implements ImportFormat<WriteBatch> {
  @Override
  public @Nullable String validate(Context context, WriteBatch batch) {
    for (var pair : batch.getPairsList()) {
      if (pair.getOp() == Pair.OP.UNRECOGNIZED) {
        return "unknown op " + pair.getOpValue() + " in an import batch";
      }
    }
    var keys =
        batch.getPairsList().stream()
            .map(pair -> TxnProtoConverter.toStored(pair.getKey()))
            .toList();
    return batch.getCommitTs() == 0
        ? "an import batch must have a non-zero commit_ts"
        : rules.validateImport("write", context, keys);
  }

  @Override
  public void stage(WriteBatch batch, StagedFile file) throws IOException {
    for (var pair : batch.getPairsList()) {
      file.add(mutations(pair, batch.getCommitTs()));
    }
  }

  /// Returns the format for the uploaded SST file that `meta` describes.
  ImportFormat<ByteString> forUploadedSst(SSTMeta meta, SstImporter.TempFile tempFile)
      throws IOException {
    return new UploadedSst(rules, meta, tempFile);
  }

  private static List<Mutation> mutations(Pair pair, long commitTs) {
    byte[] version = StoredKeys.version(TxnProtoConverter.toStored(pair.getKey()), commitTs);
    if (pair.getOp() == Pair.OP.Delete) {
      return List.of(writeRecord(version, WriteRecord.Kind.DELETE, commitTs, null));
    }
    byte[] value = pair.getValue().toByteArray();
    return value.length <= WriteRecord.SHORT_VALUE_MAX
        ? List.of(writeRecord(version, WriteRecord.Kind.PUT, commitTs, value))
        : List.of(
            new Mutation.Put(ColumnFamily.DEFAULT, version, value),
            writeRecord(version, WriteRecord.Kind.PUT, commitTs, null));
  }

  private static Mutation writeRecord(
      byte[] version, WriteRecord.Kind kind, long commitTs, byte @Nullable [] shortValue) {
    var record = WriteRecord.of(kind, commitTs, shortValue);
    return new Mutation.Put(ColumnFamily.WRITE, version, record.encode());
  }
}
