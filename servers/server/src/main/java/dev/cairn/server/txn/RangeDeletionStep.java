package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.server.handler.BulkWrites;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One write of a transactional range deletion in API V1. It deletes the long values one by one,
/// because a raw pair lies between two of them or may be put there before the write applies.
///
/// @param values the deletions of the long values of the keys before `rest`
/// @param rest where the next write begins; null after the last
record RangeDeletionStep(List<Mutation> values, @Nullable Key rest) {
  /// Covers `range`, or its keys up to about `bytesTarget` of deletions. All versions of a key go
  /// into one write.
  static RangeDeletionStep plan(Reads snapshot, KeyRange range, long bytesTarget) {
    var deletions = new ArrayList<Mutation>();
    long bytes = 0;
    var lastOwner = Key.EMPTY;
    try (var pairs = snapshot.cursor(ColumnFamily.DEFAULT, range);
        var values = new TxnValues(snapshot, range)) {
      for (boolean more = pairs.seekToFirst(); more; more = pairs.next()) {
        byte[] key = pairs.key();
        if (values.contains(key)) {
          var owner = Key.of(MemComparable.withoutWhatFollows(key));
          if (bytes >= bytesTarget && !owner.equals(lastOwner)) {
            return new RangeDeletionStep(deletions, owner);
          }
          lastOwner = owner;
          deletions.add(new Mutation.Delete(ColumnFamily.DEFAULT, key));
          bytes += (long) BulkWrites.PAIR_OVERHEAD_BYTES + key.length;
        }
      }
    }
    return new RangeDeletionStep(deletions, null);
  }
}
