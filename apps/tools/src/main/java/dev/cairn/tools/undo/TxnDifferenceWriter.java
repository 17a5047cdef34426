package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.routing.BatchGetParts;
import java.util.ArrayList;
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
    var outcomes = new HashMap<ByteString, Outcome>();
    var candidates = withStartValue(transactions.snapshot(), batch, outcomes);
    if (!candidates.isEmpty()) {
      transactions
          .transactPessimistic(transaction -> write(transaction, candidates))
          .forEach(key -> outcomes.put(key, Outcome.WRITTEN));
    }
    return batch.stream().map(one -> Objects.requireNonNull(outcomes.get(one.key()))).toList();
  }

  private Set<ByteString> write(KvTransaction transaction, List<Difference> candidates) {
    var unchanged = withStartValue(transaction, candidates, new HashMap<>());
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

  /// A later value may be far larger than those of the difference, so none is kept.
  ///
  /// @param unwritten gets the outcome of each key if it is left as it is
  private static List<Difference> withStartValue(
      KvReader reader, List<Difference> differences, Map<ByteString, Outcome> unwritten) {
    var unchanged = new ArrayList<Difference>();
    for (var part : BatchGetParts.of(differences, some -> read(reader, some))) {
      for (var one : part.keys()) {
        var latest = part.found().get(one.key());
        unwritten.put(one.key(), Outcome.ofLaterWrite(one, latest));
        if (Objects.equals(latest, one.startValue())) {
          unchanged.add(one);
        }
      }
    }
    return unchanged;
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
