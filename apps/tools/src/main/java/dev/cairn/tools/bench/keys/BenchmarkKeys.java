package dev.cairn.tools.bench.keys;

import dev.cairn.client.Range;
import dev.cairn.client.Transactions;

/// Removes the transactional keys of a benchmark.
public final class BenchmarkKeys {
  private static final int BATCH_KEYS = 4_096;

  private BenchmarkKeys() {}

  /// Uses ordinary transactions. A range deletion would be a break in history, after which the
  /// cluster's standby cannot resume.
  public static void delete(Transactions client, byte[] prefix) {
    var rest = Range.prefix(prefix);
    var end = rest.end().orElseThrow();
    while (true) {
      // A snapshot for each batch, so that GC cannot pass it.
      var batch = client.snapshot().scan(rest).limit(BATCH_KEYS).toList();
      if (batch.isEmpty()) {
        return;
      }
      client.execute(txn -> batch.forEach(pair -> txn.delete(pair.key())));
      rest = Range.of(batch.getLast().key(), end);
    }
  }
}
