package dev.cairn.server.feature.importer;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.server.raw.RawRules;
import java.io.IOException;
import java.util.List;
import kvproto.import_sstpb.Pair;
import kvproto.import_sstpb.RawWriteBatch;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// The import format for raw pairs.
record RawImportFormat(RawRules rules) implements ImportFormat<RawWriteBatch> {
  @Override
  public @Nullable String validate(Context context, RawWriteBatch batch) {
    for (var pair : batch.getPairsList()) {
      if (pair.getOp() == Pair.OP.UNRECOGNIZED) {
        return "unknown op " + pair.getOpValue() + " in an import batch";
      }
    }
    var keys = batch.getPairsList().stream().map(Pair::getKey).toList();
    String invalid = rules.validateWrites("raw_write", context, keys);
    return invalid != null ? invalid : rules.validateTtl(batch.getTtl());
  }

  @Override
  public boolean mayMeetTxnData() {
    return rules.hidesTxnData();
  }

  @Override
  public void stage(RawWriteBatch batch, StagedFile file) throws IOException {
    long now = rules.clock().wallMillis();
    for (var pair : batch.getPairsList()) {
      byte[] key = rules.storedKey(pair.getKey());
      file.add(
          List.of(
              pair.getOp() == Pair.OP.Delete
                  ? new Mutation.Delete(ColumnFamily.DEFAULT, key)
                  : new Mutation.Put(
                      ColumnFamily.DEFAULT,
                      key,
                      rules.storedValue(pair.getValue(), batch.getTtl(), now))));
    }
  }
}
