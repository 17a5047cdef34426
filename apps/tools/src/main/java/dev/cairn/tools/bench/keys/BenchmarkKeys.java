package dev.cairn.tools.bench.keys;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.TxnClient;

/// Removes the transactional keys of a benchmark.
public final class BenchmarkKeys {
  private static final int BATCH_KEYS = 4_096;

  private BenchmarkKeys() {}

  /// Uses ordinary transactions. A range deletion would be a break in history, after which the
  /// cluster's standby cannot resume.
  public static void delete(TxnClient client, ByteString prefix) {
    var cursor = new ScanCursor(KeyCodec.TXN, prefix, PrefixRange.end(prefix), false);
    while (!cursor.isDone()) {
      var page = client.at(client.now()).scanPage(cursor, BATCH_KEYS);
      var transaction = client.begin();
      page.consume(cursor).forEach(pair -> transaction.delete(pair.getKey()));
      var _ = transaction.commitOrThrow();
    }
  }
}
