package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Writes a batch in one pessimistic transaction. It checks the keys' history while it holds their
/// locks, so a later write stays even if it has left the same value as at the start.
///
/// @param checkHistory throws if the versions after `startTs` may be incomplete
record TxnDifferenceWriter(Transactions transactions, long startTs, Runnable checkHistory)
    implements DifferenceWriter {
  @Override
  public List<Outcome> write(List<Difference> batch) {
    // Keys that are seen to be in use are not locked at all.
    var latest = read(transactions.snapshot(), batch);
    var candidates = withStartValue(batch, latest);
    Set<ByteString> written =
        candidates.isEmpty()
            ? Set.of()
            : transactions.transactPessimistic(transaction -> write(transaction, candidates));
    return batch.stream()
        .map(one ->
            written.contains(one.key())
                ? Outcome.WRITTEN
                : Outcome.ofLaterWrite(one, latest.get(one.key())))
        .toList();
  }

  private Set<ByteString> write(KvTransaction transaction, List<Difference> candidates) {
    var unchanged = withStartValue(candidates, read(transaction, candidates));
    var codec = transactions.context().codec();
    var wireKeys = unchanged.stream().map(one -> codec.toWire(one.key())).toList();
    var writtenLater = transactions.context().client().writtenAfter(startTs, wireKeys);
    checkHistory.run();
    var written = new HashSet<ByteString>();
    for (var difference : unchanged) {
      var key = difference.key();
      var value = difference.wantedValue();
      if (writtenLater.contains(codec.toWire(key))) {
        continue;
      }
      if (value == null) {
        transaction.delete(key.toByteArray());
      } else {
        transaction.put(key.toByteArray(), value.toByteArray());
      }
      written.add(key);
    }
    return written;
  }

  private static List<Difference> withStartValue(
      List<Difference> differences, Map<ByteString, ByteString> values) {
    return differences.stream()
        .filter(one -> Objects.equals(values.get(one.key()), one.startValue()))
        .toList();
  }

  private static Map<ByteString, ByteString> read(KvReader reader, List<Difference> differences) {
    var values = new HashMap<ByteString, ByteString>();
    var keys = differences.stream().map(one -> one.key().toByteArray()).toList();
    for (var pair : reader.batchGet(keys)) {
      values.put(ByteString.copyFrom(pair.key()), ByteString.copyFrom(pair.value()));
    }
    return values;
  }
}
