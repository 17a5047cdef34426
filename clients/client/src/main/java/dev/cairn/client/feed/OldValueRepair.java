package dev.cairn.client.feed;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import kvproto.cdcpb.Event.Row;

/// Corrects the old values of keys that an import and a transaction wrote at the same time. A store
/// reads an old value when it applies the write, and an import can add an earlier version
/// afterwards.
final class OldValueRepair {
  /// The last such import of each key, until a later change of the key has been returned.
  private final Map<ByteString, Long> importTs = new HashMap<>();

  private final Map<ByteString, Row> lastRows = new HashMap<>();

  /// Takes each commit as it arrives.
  void onReceived(Row row) {
    if (row.getCairnOverlapsTxn()) {
      importTs.merge(row.getKey(), row.getCommitTs(), Math::max);
    }
  }

  /// Takes the commits in order, and returns each with the right old value.
  Row correct(Row row) {
    var key = row.getKey();
    var imported = importTs.isEmpty() ? null : importTs.get(key);
    if (imported == null) {
      return row;
    }
    var previous = lastRows.put(key, row);
    if (row.getCommitTs() > imported) {
      importTs.remove(key);
      lastRows.remove(key);
    }
    if (previous == null) {
      return row;
    }
    return row.toBuilder()
        .setOldValue(previous.getValue())
        .setCairnHasEmptyOldValue(
            previous.getOpType() == Row.OpType.PUT && previous.getValue().isEmpty())
        .build();
  }
}
