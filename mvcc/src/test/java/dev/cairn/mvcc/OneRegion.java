package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.flow.PessimisticLocks;
import dev.cairn.mvcc.read.EarlierRecords;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.NewestRecords;
import dev.cairn.mvcc.read.ReadAt;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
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
final class OneRegion {
  static final RegionContext CONTEXT = new RegionContext(1, 0, 0, new Epoch(1, 1), 0, false);

  final DirectKv kv = new DirectKv();
  final HandThread thread = new HandThread();
  MemoryLocks memory = new MemoryLocks();
  NewestRecords newest = newest();
  Transactions transactions;

  /// The waits reported to the cross-store deadlock detector.
  final List<String> toldLookout = new ArrayList<>();

  PessimisticLocks.Limits inMemory = PessimisticLocks.Limits.DEFAULT;

  /// PD's next timestamp; null if PD is unavailable.
  @Nullable Long pdTimestamp = 1L;

  OneRegion() {
    transactions = store();
  }

  /// Moves leadership to a new store, which has only the engine's state.
  void failsOver() {
    kv.leadershipComesBack();
    memory = new MemoryLocks();
    newest = newest();
    transactions = store();
  }

  private NewestRecords newest() {
    var records = new NewestRecords(0, 0);
    kv.engine.onPut(ColumnFamily.WRITE, () -> records::comes);
    new EarlierRecords(kv.engine, records::comes, records, thread).start();
    return records;
  }

  private CompletionStage<Long> timestamp() {
    return pdTimestamp == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no PD"))
        : CompletableFuture.completedFuture(pdTimestamp);
  }

  private Transactions store() {
    return new Transactions(
        new Transactions.Parts(
            kv,
            thread,
            thread,
            thread,
            thread,
            memory,
            newest,
            inMemory,
            new LockWaits.Lookout() {
              @Override
              public void begins(LockWaits.Edge edge) {
                toldLookout.add(edge.waiter() + "→" + edge.holder());
              }

              @Override
              public void ends(LockWaits.Edge edge) {
                toldLookout.add(edge.waiter() + " no more");
              }
            },
            this::timestamp));
  }

  /// The transaction with this start ts.
  Txn txn(long startTs) {
    return new Txn(this, startTs);
  }

  <R> Answer<R> send(Command<R> command) {
    var answer = new Answer<R>();
    transactions.execute(CONTEXT, command, answer::come);
    thread.settle();
    return answer;
  }

  void pass(Duration time) {
    thread.pass(time);
  }

  /// Applies the held writes.
  void applyWrites() {
    kv.applyWrites();
    thread.settle();
  }

  Reader readAt(long timestamp) {
    return new Reader(this, ReadAt.snapshot(timestamp));
  }

  Reader readAt(long timestamp, ReadAt.Isolation isolation) {
    return new Reader(this, new ReadAt(timestamp, isolation, Set.of(), Set.of()));
  }

  Reader read(ReadAt at) {
    return new Reader(this, at);
  }

  /// The key's lock, in the engine or in memory.
  @Nullable Lock lockOn(String key) {
    var written = writtenLockOn(key);
    return written != null ? written : transactions.pessimistic().at(kv.view(), stored(key));
  }

  /// The key's lock in the engine.
  @Nullable Lock writtenLockOn(String key) {
    var stored = stored(key);
    byte[] bytes = kv.engine.get(ColumnFamily.LOCK, stored.bytes());
    return bytes == null ? null : Lock.decode(stored, bytes);
  }

  /// The key's lock, which must exist.
  Lock heldOn(String key) {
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
        var record = CommitRecord.decode(cursor.key(), cursor.value());
        long at = StoredKeys.timestamp(cursor.key());
        all.add(
            at
                + " "
                + record.kind()
                + (record.startTs() == at ? "" : " of " + record.startTs())
                + (record.isProtected() ? "!" : "")
                + (record.overlapsRollback() ? "+R" : "")
                + (record.fence() == null ? "" : "|" + record.fence()));
      }
    }
    return String.join(", ", all);
  }

  /// Writes arbitrary bytes to the engine.
  void plant(ColumnFamily family, byte[] key, byte[] value) {
    kv.put(List.of(new Mutation.Put(family, key, value)));
  }

  static Key stored(String key) {
    return StoredKeys.of(key.getBytes(StandardCharsets.UTF_8));
  }
}
