package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawChangeSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.cairnpb.CallReceipt;
import org.jspecify.annotations.Nullable;

/// Applies the changes of a raw watch to the standby. It collects the last change of each key while
/// a second thread writes the previous batch, so the changes of a key stay in order. For one
/// calling thread.
final class RawApplier implements AutoCloseable {
  static final int BATCH_KEYS = 16_384;

  private final Target standby;
  private final long batchBytes;
  private final Runnable beforeRepair;
  private final AtomicLong writtenKeys = new AtomicLong();
  private NavigableMap<Key, Optional<RawValue>> pending = new TreeMap<>();
  private NavigableMap<Key, Optional<RawValue>> inFlight = new TreeMap<>();
  private List<CallReceipt> pendingReceipts = new ArrayList<>();
  private long pendingBytes;
  private boolean repairs;
  private long pendingCheckpoint;
  private @Nullable Worker writing;
  private volatile long checkpoint;

  /// The standby's raw keys.
  interface Target {
    /// Whether no range can be deleted as a whole, as it may hold the records of transactions.
    boolean sharesKeysWithTransactions();

    /// The live pairs in key order.
    Iterator<Map.Entry<Key, RawValue>> scan(Range range);

    /// Empty is a deletion.
    void write(Map<Key, Optional<RawValue>> changes);

    void deleteRange(Range range);

    void writeReceipts(List<CallReceipt> receipts);
  }

  /// @param beforeRepair runs before an image overwrites or deletes keys, and may throw
  RawApplier(Target standby, long batchBytes, Runnable beforeRepair) {
    this.batchBytes = batchBytes;
    this.standby = standby;
    this.beforeRepair = beforeRepair;
  }

  /// The watch's last checkpoint whose changes are all written; 0 for none. Any thread.
  long checkpoint() {
    return checkpoint;
  }

  /// Counts the keys and ranges that it has written. Any thread.
  long writtenKeys() {
    return writtenKeys.get();
  }

  boolean isBusy() {
    return writing != null && !writing.isDone();
  }

  void add(RawChangeSet set) {
    for (var change : set.changes()) {
      switch (change) {
        case RawChange.Put put -> add(Key.of(put.key()), Optional.of(RawValue.of(put)));
        case RawChange.Delete delete -> add(Key.of(delete.key()), Optional.empty());
        case RawChange.DeleteRange deletion -> deleteRange(deletion.range());
        case RawChange.Image image -> addDifferences(image.range(), image.pairs());
      }
    }
    set.checkpoint().ifPresent(this::addCheckpoint);
    flushIfFull();
  }

  /// Call it before adding the set that came with the receipt. It does not write.
  void addReceipt(CallReceipt receipt) {
    pendingReceipts.add(receipt);
    pendingBytes += receipt.getSerializedSize();
  }

  void addCheckpoint(long timestamp) {
    pendingCheckpoint = timestamp;
  }

  void add(Key key, Optional<RawValue> value) {
    pending.put(key, value);
    pendingBytes += (long) key.length() + value.map(present -> present.bytes().size()).orElse(0);
    flushIfFull();
  }

  private void flushIfFull() {
    if (pending.size() >= BATCH_KEYS
        || pendingReceipts.size() >= BATCH_KEYS
        || pendingBytes >= batchBytes) {
      flush();
    }
  }

  void deleteRange(Range range) {
    if (standby.sharesKeysWithTransactions()) {
      addDifferences(range, List.of());
    } else {
      awaitEarlierChanges(range);
      standby.deleteRange(range);
      writtenKeys.incrementAndGet();
    }
  }

  private void addDifferences(Range range, List<RawChange.Put> pairs) {
    awaitEarlierChanges(range);
    var missing = new HashMap<Key, RawValue>();
    pairs.forEach(put -> missing.put(Key.of(put.key()), RawValue.of(put)));
    standby
        .scan(range)
        .forEachRemaining(stored -> {
          var wanted = missing.remove(stored.getKey());
          if (!stored.getValue().equals(wanted)) {
            repairs = true;
            add(stored.getKey(), Optional.ofNullable(wanted));
          }
        });
    missing.forEach((key, value) -> add(key, Optional.of(value)));
  }

  /// Ensures that no earlier change of the range is written from here on.
  private void awaitEarlierChanges(Range range) {
    // They cannot be dropped, since the pending checkpoint counts on them.
    if (!within(pending, range).isEmpty()) {
      flush();
    }
    if (!within(inFlight, range).isEmpty()) {
      awaitWrite();
    }
  }

  private static Map<Key, Optional<RawValue>> within(
      NavigableMap<Key, Optional<RawValue>> changes, Range range) {
    var tail = changes.tailMap(Key.of(range.start()), true);
    return range.end().map(end -> tail.headMap(Key.of(end), false)).orElse(tail);
  }

  /// Waits for the previous batch, throws its failure, and starts to write what it has collected.
  void flush() {
    awaitWrite();
    if (pending.isEmpty() && pendingReceipts.isEmpty()) {
      checkpoint = pendingCheckpoint;
      return;
    }
    if (repairs) {
      beforeRepair.run();
    }
    var batch = pending;
    var receipts = pendingReceipts;
    long reached = pendingCheckpoint;
    inFlight = batch;
    pending = new TreeMap<>();
    pendingReceipts = new ArrayList<>();
    pendingBytes = 0;
    repairs = false;
    writing =
        new Worker(
            "replicate-raw-write",
            () -> {
              // First, or a call that is repeated after a forced cut-over could take effect twice.
              standby.writeReceipts(receipts);
              standby.write(batch);
              writtenKeys.addAndGet(batch.size());
              checkpoint = reached;
            });
  }

  private void awaitWrite() {
    if (writing != null) {
      writing.await();
    }
  }

  /// A write may still take effect afterwards, until the fence has another token.
  @Override
  public void close() {
    if (writing != null) {
      writing.close();
    }
  }
}
