package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LatestWriteCacheLoader;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A single-threaded store that leads one Region, with a manual clock. Requests complete
/// immediately unless they wait for a lock or writes are held.
final class SingleRegionStore {
  static final RegionContext CONTEXT = new RegionContext(1, 0, 0, new Epoch(1, 1), 0, false);

  final DirectKv kv = new DirectKv();
  final ManualLoop thread = new ManualLoop(new ManualClock(0, 0));
  ConcurrencyManager memory = new ConcurrencyManager();
  LatestWriteCache newest = newest();
  TxnScheduler transactions;

  /// The waits reported to the cross-store deadlock detector.
  final List<String> toldLookout = new ArrayList<>();

  PessimisticLockTable.Limits inMemory = PessimisticLockTable.Limits.DEFAULT;

  /// PD's next timestamp; null if PD is unavailable.
  @Nullable Long pdTimestamp = 1L;

  /// If set, PD answers every request for a timestamp with this.
  @Nullable CompletableFuture<Long> pdResponse;

  SingleRegionStore() {
    transactions = store();
  }

  /// Moves leadership to a new store, which has only the engine's state.
  void failOver() {
    kv.regainLeadership();
    memory = new ConcurrencyManager();
    newest = newest();
    transactions = store();
  }

  private LatestWriteCache newest() {
    var records = new LatestWriteCache(0, 0);
    kv.engine.onPut(ColumnFamily.WRITE, () -> records::onWrite);
    new LatestWriteCacheLoader(kv.engine, records::onWrite, records, thread).start();
    return records;
  }

  private CompletionStage<Long> timestamp() {
    if (pdResponse != null) {
      return pdResponse;
    }
    return pdTimestamp == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no PD"))
        : CompletableFuture.completedFuture(pdTimestamp);
  }

  private TxnScheduler store() {
    return new TxnScheduler(
        new TxnScheduler.Dependencies(
            kv,
            thread.clock(),
            thread,
            thread,
            thread,
            memory,
            newest,
            inMemory,
            new WaiterManager.DeadlockListener() {
              @Override
              public void onWaitStart(WaiterManager.Edge edge) {
                toldLookout.add(edge.waiter() + "→" + edge.holder());
              }

              @Override
              public void onWaitEnd(WaiterManager.Edge edge) {
                toldLookout.add(edge.waiter() + " no more");
              }
            },
            this::timestamp));
  }

  /// The transaction with this start ts.
  TestTxn txn(long startTs) {
    return new TestTxn(this, startTs);
  }

  <R> PendingResponse<R> send(Command<R> command) {
    var response = new PendingResponse<R>();
    transactions.execute(CONTEXT, command, response::complete);
    thread.runReady();
    return response;
  }

  void advance(Duration time) {
    thread.advance(time);
  }

  /// Applies the held writes.
  void applyWrites() {
    kv.applyWrites();
    thread.runReady();
  }

  TestReader readAt(long timestamp) {
    return new TestReader(this, MvccReadOptions.snapshot(timestamp));
  }

  TestReader readAt(long timestamp, MvccReadOptions.Isolation isolation) {
    return new TestReader(this, new MvccReadOptions(timestamp, isolation, Set.of(), Set.of()));
  }

  TestReader read(MvccReadOptions at) {
    return new TestReader(this, at);
  }

  /// The key's lock, in the engine or in memory.
  @Nullable Lock lockOn(String key) {
    var written = writtenLockOn(key);
    return written != null ? written : transactions.pessimisticLocks().get(kv.view(), stored(key));
  }

  /// The key's lock in the engine.
  @Nullable Lock writtenLockOn(String key) {
    var stored = stored(key);
    byte[] bytes = kv.engine.get(ColumnFamily.LOCK, stored.bytes());
    return bytes == null ? null : Lock.decode(stored, bytes);
  }

  /// The key's lock, which must exist.
  Lock requireLock(String key) {
    var lock = lockOn(key);
    assertThat(lock).as("lock on " + key).isNotNull();
    return Objects.requireNonNull(lock);
  }

  /// Describes a key's write records, newest first: `20 PUT of 10, 5 ROLLBACK!`, where `!` is
  /// protected, `+R` an overlapped rollback and `|` the GC fence.
  String historyOf(String key) {
    var stored = stored(key);
    var all = new ArrayList<String>();
    try (var cursor = kv.engine.cursor(ColumnFamily.WRITE, KeyRange.ALL)) {
      for (boolean more = cursor.seek(StoredKeys.version(stored, -1));
          more && StoredKeys.isVersionOf(cursor.key(), stored);
          more = cursor.next()) {
        var record = WriteRecord.decode(cursor.key(), cursor.value());
        long at = StoredKeys.timestamp(cursor.key());
        all.add(
            at
                + " "
                + record.kind()
                + (record.startTs() == at ? "" : " of " + record.startTs())
                + (record.isProtected() ? "!" : "")
                + (record.hasOverlappedRollback() ? "+R" : "")
                + (record.gcFence() == null ? "" : "|" + record.gcFence()));
      }
    }
    return String.join(", ", all);
  }

  /// Writes arbitrary bytes to the engine.
  void putRaw(ColumnFamily family, byte[] key, byte[] value) {
    kv.put(List.of(new Mutation.Put(family, key, value)));
  }

  static Key stored(String key) {
    return StoredKeys.of(key.getBytes(StandardCharsets.UTF_8));
  }
}
