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
final class Rows {
  private final Transaction transaction;
  private final boolean locks;
  private final Map<ByteString, ByteString> known = new HashMap<>();

  /// @param locks whether [#claim] takes pessimistic locks
  Rows(Transaction transaction, boolean locks) {
    this.transaction = transaction;
    this.locks = locks;
  }

  /// The transaction's start timestamp.
  long timestamp() {
    return transaction.startTs();
  }

  /// Fetches rows that are read-only or rarely contended.
  void fetch(Collection<ByteString> keys) {
    known.putAll(transaction.getAll(keys));
  }

  /// Fetches contended rows. With pessimistic locks, it reads their latest values and locks them
  /// until the transaction ends. Returns false if locking fails.
  boolean claim(List<ByteString> keys) {
    if (!locks) {
      fetch(keys);
      return true;
    }
    return switch (transaction.lock(keys)) {
      case LockOutcome.Locked(var values) -> {
        keys.forEach(known::remove);
        known.putAll(values);
        yield true;
      }
      case LockOutcome.Refused _ -> false;
    };
  }

  <R> Optional<R> find(ByteString key, Function<RowInput, R> form) {
    return Optional.ofNullable(known.get(key)).map(bytes -> form.apply(new RowInput(bytes)));
  }

  /// Reads a row that must exist.
  <R> R get(ByteString key, Function<RowInput, R> form) {
    return find(key, form)
        .orElseThrow(() ->
            new CairnException(ErrorCode.BUG, "row %s is missing".formatted(Audit.show(key))));
  }

  /// The first `limit` rows whose keys start with `prefix`.
  List<KvPair> first(ByteString prefix, int limit) {
    return transaction.scan(prefix, Keys.behind(prefix), limit);
  }

  /// The rows from `from` to the end of `prefix`.
  List<KvPair> from(ByteString from, ByteString prefix) {
    return transaction.scan(from, Keys.behind(prefix), Integer.MAX_VALUE);
  }

  void put(ByteString key, Row row) {
    var bytes = row.bytes();
    known.put(key, bytes);
    transaction.put(key, bytes);
  }

  void delete(ByteString key) {
    known.remove(key);
    transaction.delete(key);
  }
}
