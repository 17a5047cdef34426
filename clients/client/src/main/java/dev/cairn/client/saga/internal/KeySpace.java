package dev.cairn.client.saga.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvReader;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.routing.BatchGetParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// The records of one type, each under the prefix followed by its name.
///
/// @param <T> the type of the records
public final class KeySpace<T> {
  private static final int DELETE_BATCH_KEYS = 64;

  private final String prefix;
  private final Function<T, byte[]> encoder;
  private final BiFunction<String, byte[], T> decoder;

  private KeySpace(
      String prefix, Function<T, byte[]> encoder, BiFunction<String, byte[], T> decoder) {
    this.prefix = prefix;
    this.encoder = encoder;
    this.decoder = decoder;
  }

  /// The runs under `root`, by id.
  public static KeySpace<RunRecord> runs(String root) {
    var prefix = root + "run/";
    return new KeySpace<>(
        prefix,
        RecordFormat::encode,
        (id, value) -> RecordFormat.decodeRun(prefix + id, id, value));
  }

  /// The leases under `root`, by run id. Exactly the unfinished runs have one.
  static KeySpace<RunLease> leases(String root) {
    var prefix = root + "lease/";
    return new KeySpace<>(
        prefix, RecordFormat::encode, (id, value) -> RecordFormat.decodeLease(prefix + id, value));
  }

  /// The barrier records under `root`, by idempotency key.
  public static KeySpace<BarrierRecord> barriers(String root) {
    var prefix = root + "barrier/";
    return new KeySpace<>(
        prefix,
        RecordFormat::encode,
        (key, value) -> RecordFormat.decodeBarrier(prefix + key, value));
  }

  /// Reads a record.
  public Optional<T> get(KvReader reader, String name) {
    return reader.get(key(name)).map(value -> decoder.apply(name, value));
  }

  /// Writes a record.
  public void put(KvTransaction transaction, String name, T record) {
    transaction.put(key(name), encoder.apply(record));
  }

  /// Deletes a record.
  public void delete(KvTransaction transaction, String name) {
    transaction.delete(key(name));
  }

  /// The names of the records that match. Unreadable records match if `orUnreadable` is set.
  List<String> find(KvReader reader, Predicate<T> filter, boolean orUnreadable) {
    var names = new ArrayList<String>();
    for (var pair : reader.scan(Range.prefix(prefix))) {
      var name = nameOf(pair);
      if (matches(name, pair.value(), filter, orUnreadable)) {
        names.add(name);
      }
    }
    return names;
  }

  /// Deletes the readable records that match, in small transactions, and returns their number.
  public long deleteIf(Transactions txn, Predicate<T> filter) {
    return deleteIf(txn, filter, (transaction, record) -> {});
  }

  /// The same, and calls `onDelete` in each record's transaction.
  public long deleteIf(
      Transactions txn, Predicate<T> filter, BiConsumer<KvTransaction, T> onDelete) {
    long deleted = 0;
    var rest = Range.prefix(prefix);
    // The prefix ends with '/', and '0' is the next character.
    var end = prefix.substring(0, prefix.length() - 1) + '0';
    while (true) {
      var names = new ArrayList<String>();
      String last = null;
      for (var pair : txn.snapshot().scan(rest).limit(DELETE_BATCH_KEYS)) {
        last = pair.keyString();
        if (matches(nameOf(pair), pair.value(), filter, false)) {
          names.add(nameOf(pair));
        }
      }
      if (last == null) {
        return deleted;
      }
      deleted += txn.transact(transaction -> deleteIf(transaction, names, filter, onDelete));
      rest = Range.of(last + '\0', end);
    }
  }

  private int deleteIf(
      KvTransaction transaction,
      List<String> names,
      Predicate<T> filter,
      BiConsumer<KvTransaction, T> onDelete) {
    int deleted = 0;
    var parts = BatchGetParts.of(Lists.transform(names, this::key), transaction::batchGet);
    for (var pair : Iterables.concat(Iterables.transform(parts, BatchGetParts.Part::found))) {
      if (matches(nameOf(pair), pair.value(), filter, false)) {
        transaction.delete(pair.key());
        onDelete.accept(transaction, decoder.apply(nameOf(pair), pair.value()));
        deleted++;
      }
    }
    return deleted;
  }

  private boolean matches(String name, byte[] value, Predicate<T> filter, boolean ifUnreadable) {
    try {
      return filter.test(decoder.apply(name, value));
    } catch (UnreadableRecordException unused) {
      return ifUnreadable;
    }
  }

  private String nameOf(KeyValue pair) {
    return pair.keyString().substring(prefix.length());
  }

  private byte[] key(String name) {
    return (prefix + name).getBytes(UTF_8);
  }
}
