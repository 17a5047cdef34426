package dev.cairn.functions.run;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadSet;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A snapshot with the writes of a batch on top. It records what is read from the snapshot. Keys
/// and values are in stored form. Not thread-safe.
final class BatchData {
  private final Reads snapshot;
  private final RawFormat format;
  private final HiddenPairs hidden;
  private final long nowMillis;
  private final long nowSeconds;
  private final List<KeyRange> readRanges = new ArrayList<>();

  /// An empty value is a deletion.
  private final NavigableMap<Key, Optional<byte[]>> writes = new TreeMap<>();

  /// Takes back the writes of the current call, when run in reverse.
  private final List<Runnable> undo = new ArrayList<>();

  BatchData(Reads snapshot, KeyFormat keys, long nowMillis) {
    this.snapshot = snapshot;
    this.format = keys.format();
    this.hidden = keys.hidden();
    this.nowMillis = nowMillis;
    this.nowSeconds = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
  }

  long nowMillis() {
    return nowMillis;
  }

  byte @Nullable [] get(Key key) {
    var written = writes.get(key);
    if (written != null) {
      return written.orElse(null);
    }
    recordRead(new KeyRange(key, key.next()));
    return isHidden(key) ? null : ifLive(snapshot.get(ColumnFamily.DEFAULT, key.bytes()));
  }

  /// The first key of `range` that exists, or null. `meter` sees each pair that is read.
  @Nullable Key first(KeyRange range, BiConsumer<Key, byte @Nullable []> meter) {
    var written =
        writes.tailMap(range.start()).entrySet().stream()
            .takeWhile(write -> range.contains(write.getKey()))
            .filter(write -> write.getValue().isPresent())
            .map(Map.Entry::getKey)
            .findFirst();
    var stored =
        scanStored(
            new KeyRange(range.start(), written.map(Key::next).orElse(range.end())),
            false,
            (key, value) -> {
              meter.accept(key, value);
              return value == null || writes.containsKey(key) || isHidden(key);
            });
    return stored == null ? written.orElse(null) : stored;
  }

  private boolean isHidden(Key key) {
    return hidden.mayContain().test(key.bytes()) && hidden.contains().test(snapshot, key.bytes());
  }

  /// Visits the snapshot alone. A hidden pair has no value, like an expired one.
  void scan(KeyRange range, boolean reverse, CallContext.Visitor visitor) {
    var _ =
        scanStored(
            range, reverse, (key, value) -> visitor.visit(key, isHidden(key) ? null : value));
  }

  /// Returns the key at which `visitor` stopped, if it did.
  private @Nullable Key scanStored(KeyRange range, boolean reverse, CallContext.Visitor visitor) {
    try (var cursor = snapshot.cursor(ColumnFamily.DEFAULT, range)) {
      boolean more = reverse ? cursor.seekToLast() : cursor.seekToFirst();
      while (more) {
        var key = Key.of(cursor.key());
        if (!visitor.visit(key, ifLive(cursor.value()))) {
          recordRead(
              reverse ? new KeyRange(key, range.end()) : new KeyRange(range.start(), key.next()));
          return key;
        }
        more = reverse ? cursor.previous() : cursor.next();
      }
    }
    recordRead(range);
    return null;
  }

  /// A null value deletes the key.
  void write(Key key, byte @Nullable [] value) {
    if (hidden.mayContain().test(key.bytes())) {
      // The batch must run again if a transaction stores a value here meanwhile.
      recordRead(new KeyRange(key, key.next()));
    }
    if (isHidden(key)) {
      if (value == null) {
        return;
      }
      throw new FunctionException(
          "the raw key " + key + " holds the value of a transaction; use another key");
    }
    var before = writes.put(key, Optional.ofNullable(value));
    undo.add(before == null ? () -> writes.remove(key) : () -> writes.put(key, before));
  }

  void beginCall() {
    undo.clear();
  }

  /// The call's reads stay recorded, since its failure depends on them.
  void rollBackCall() {
    undo.reversed().forEach(Runnable::run);
  }

  int readCount() {
    return readRanges.size();
  }

  boolean hasWrites() {
    return !writes.isEmpty();
  }

  WriteCommand.Guarded toCommand(List<Receipt> receipts) {
    var mutations = new ArrayList<Mutation>(writes.size());
    writes.forEach((key, value) ->
        mutations.add(
            value.isPresent()
                ? new Mutation.Put(ColumnFamily.DEFAULT, key.bytes(), value.get())
                : new Mutation.Delete(ColumnFamily.DEFAULT, key.bytes())));
    return new WriteCommand.Guarded(
        ReadSet.of(snapshot, readRanges, format, nowSeconds),
        new WriteCommand.Mutate(mutations),
        receipts);
  }

  private void recordRead(KeyRange range) {
    if (readRanges.isEmpty() || !readRanges.getLast().contains(range)) {
      readRanges.add(range);
    }
  }

  private byte @Nullable [] ifLive(byte @Nullable [] value) {
    return value != null && format.isLive(value, nowSeconds) ? value : null;
  }
}
