package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.PessimisticRollback;
import dev.cairn.mvcc.command.ResolveLock;
import dev.cairn.mvcc.command.TxnDecisions;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.record.Lock;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;
import kvproto.kvrpcpb.ResolveLockResponse;

/// Resolves or releases all locks of given transactions in a Region, in batches. Thread-safe.
public record RegionLockResolver(ReplicatedKv kv, TxnScheduler scheduler) {
  private static final int BATCH_KEYS_MAX = 256;

  /// A scan for locks and the command to run on them.
  ///
  /// @param filter selects the locks
  /// @param command builds the command for one batch of keys
  /// @param success the response that means success; any other ends the scan
  private record Job<R>(
      Predicate<Lock> filter, Function<List<Key>, Command<R>> command, R success) {}

  /// Commits or rolls back locks. `commits` maps start ts to commit ts, 0 for a rollback. Reads on
  /// the calling thread.
  public void resolve(
      RegionContext context,
      Map<Long, Long> commits,
      TxnDecisions decisions,
      Consumer<TxnOutcome<ResolveLockResponse>> done) {
    var job =
        new Job<>(
            lock -> commits.containsKey(lock.startTs()),
            keys -> ResolveLock.ofScanned(keys, commits, decisions),
            ResolveLockResponse.getDefaultInstance());
    scanBatch(context, job, Key.EMPTY, done);
  }

  /// Releases all pessimistic locks of a transaction, for a request without keys. Reads on the
  /// calling thread.
  public void pessimisticRollback(
      RegionContext context,
      PessimisticRollbackRequest request,
      Consumer<TxnOutcome<PessimisticRollbackResponse>> done) {
    var job =
        new Job<>(
            lock -> PessimisticRollback.matches(request, lock),
            keys -> new PessimisticRollback(request, keys),
            PessimisticRollbackResponse.getDefaultInstance());
    scanBatch(context, job, Key.EMPTY, done);
  }

  private <R> void scanBatch(
      RegionContext context, Job<R> job, Key from, Consumer<TxnOutcome<R>> done) {
    kv.read(
        context,
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
            case ReadOutcome.Granted(var view) -> {
              List<Key> keys;
              try {
                keys = scanLockedKeys(view, job.filter(), from);
              } catch (CorruptDataException corrupt) {
                done.accept(new TxnOutcome.Refused<>(RegionError.ServerBusy.of(corrupt)));
                return;
              }
              // If the Region's data is being deleted, an empty scan proves nothing.
              var viewError = view.confirm();
              if (viewError != null) {
                done.accept(new TxnOutcome.Refused<>(viewError));
              } else if (keys.isEmpty()) {
                done.accept(new TxnOutcome.Completed<>(job.success()));
              } else {
                executeBatch(context, job, keys, done);
              }
            }
          }
        });
  }

  private <R> void executeBatch(
      RegionContext context, Job<R> job, List<Key> keys, Consumer<TxnOutcome<R>> done) {
    scheduler.execute(
        context,
        job.command().apply(keys),
        batchOutcome -> {
          boolean hasMore =
              keys.size() == BATCH_KEYS_MAX
                  && batchOutcome.equals(new TxnOutcome.Completed<>(job.success()));
          if (hasMore) {
            scheduler.executeAsync(() -> scanBatch(context, job, keys.getLast().next(), done));
          } else {
            done.accept(batchOutcome);
          }
        });
  }

  private List<Key> scanLockedKeys(RegionView view, Predicate<Lock> filter, Key from) {
    var regionRange = view.region().range();
    var start = from.compareTo(regionRange.start()) > 0 ? from : regionRange.start();
    var range = new KeyRange(start, regionRange.end());
    var inMemory = scheduler.pessimisticLocks().scan(view, range);
    return LockScan.firstKeys(view.reads(), range, inMemory, filter, BATCH_KEYS_MAX);
  }
}
