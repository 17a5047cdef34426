package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Transaction;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import kvproto.kvrpcpb.KvPair;

/// The rows of one transaction. Rows are fetched or locked before they are read, so that each step
/// needs one batched request. Not thread-safe.
final class TransactionRows {
  private final Transaction transaction;
  private final boolean pessimistic;
  private final Map<ByteString, ByteString> cache = new HashMap<>();

  /// @param pessimistic whether [#fetchForUpdate] takes pessimistic locks
  TransactionRows(Transaction transaction, boolean pessimistic) {
    this.transaction = transaction;
    this.pessimistic = pessimistic;
  }

  /// The transaction's start timestamp.
  long timestamp() {
    return transaction.startTs();
  }

  /// Fetches rows that are read-only or rarely contended.
  void fetch(Collection<ByteString> keys) {
    cache.putAll(transaction.getAll(keys));
  }

  /// Fetches contended rows. With pessimistic locks, it reads their latest values and locks them
  /// until the transaction ends. Returns false if locking fails.
  boolean fetchForUpdate(List<ByteString> keys) {
    if (!pessimistic) {
      fetch(keys);
      return true;
    }
    return switch (transaction.lock(keys)) {
      case LockOutcome.Locked(var values) -> {
        keys.forEach(cache::remove);
        cache.putAll(values);
        yield true;
      }
      case LockOutcome.Refused _ -> false;
    };
  }

  <R> Optional<R> find(ByteString key, Function<RowInput, R> decoder) {
    return Optional.ofNullable(cache.get(key)).map(bytes -> decoder.apply(new RowInput(bytes)));
  }

  /// Reads a row that must exist.
  <R> R get(ByteString key, Function<RowInput, R> decoder) {
    return find(key, decoder)
        .orElseThrow(() ->
            new CairnException(
                ErrorCode.BUG, "row %s is missing".formatted(TpccConsistencyCheck.show(key))));
  }

  /// The first `limit` rows whose keys start with `prefix`.
  List<KvPair> first(ByteString prefix, int limit) {
    return transaction.scan(prefix, TpccKeys.prefixEnd(prefix), limit);
  }

  /// The rows from `from` to the end of `prefix`.
  List<KvPair> from(ByteString from, ByteString prefix) {
    return transaction.scan(from, TpccKeys.prefixEnd(prefix), Integer.MAX_VALUE);
  }

  void put(ByteString key, TpccRow row) {
    var bytes = row.bytes();
    cache.put(key, bytes);
    transaction.put(key, bytes);
  }

  void delete(ByteString key) {
    cache.remove(key);
    transaction.delete(key);
  }
}
