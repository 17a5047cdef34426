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

/// The rows that one transaction works on. A row is fetched or claimed before it is looked at, so
/// that all of a step come with one request. For one thread.
final class Rows {
  private final Transaction transaction;
  private final boolean locks;
  private final Map<ByteString, ByteString> known = new HashMap<>();

  /// @param locks whether rows are locked that are claimed
  Rows(Transaction transaction, boolean locks) {
    this.transaction = transaction;
    this.locks = locks;
  }

  /// When the transaction began.
  long timestamp() {
    return transaction.startTs();
  }

  /// Rows that are only read, or that hardly anybody else writes.
  void fetch(Collection<ByteString> keys) {
    known.putAll(transaction.getAll(keys));
  }

  /// Rows that others want to write, too: the newest there are, and nobody else writes them before
  /// the transaction has ended. False if they cannot be had.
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

  /// A row that nobody ever removes.
  <R> R get(ByteString key, Function<RowInput, R> form) {
    return find(key, form)
        .orElseThrow(() ->
            new CairnException(ErrorCode.BUG, "the row %s is gone".formatted(Audit.show(key))));
  }

  /// The first rows whose keys begin with `prefix`.
  List<KvPair> first(ByteString prefix, int limit) {
    return transaction.scan(prefix, Keys.behind(prefix), limit);
  }

  /// The rows from `from` up to the end of those whose keys begin with `prefix`.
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
