package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.PessimisticRollback;
import dev.cairn.mvcc.command.ResolveLock;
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
public record LockResolution(ReplicatedKv kv, Transactions transactions) {
  private static final int KEYS_AT_ONCE = 256;

  /// A scan for locks and the command to run on them.
  ///
  /// @param isWanted selects the locks
  /// @param command builds the command for one batch of keys
  /// @param good the response that means success; any other ends the scan
  private record Work<R>(
      Predicate<Lock> isWanted, Function<List<Key>, Command<R>> command, R good) {}

  /// Commits or rolls back locks. `commits` maps start ts to commit ts, 0 for a rollback. Reads on
  /// the calling thread.
  public void resolve(
      RegionContext context,
      Map<Long, Long> commits,
      Consumer<TxnOutcome<ResolveLockResponse>> done) {
    var work =
        new Work<>(
            lock -> commits.containsKey(lock.startTs()),
            keys -> ResolveLock.ofSeen(keys, commits),
            ResolveLockResponse.getDefaultInstance());
    go(context, work, Key.EMPTY, done);
  }

  /// Releases all pessimistic locks of a transaction, for a request without keys. Reads on the
  /// calling thread.
  public void unlock(
      RegionContext context,
      PessimisticRollbackRequest request,
      Consumer<TxnOutcome<PessimisticRollbackResponse>> done) {
    var work =
        new Work<>(
            lock -> PessimisticRollback.isMeant(request, lock),
            keys -> new PessimisticRollback(request, keys),
            PessimisticRollbackResponse.getDefaultInstance());
    go(context, work, Key.EMPTY, done);
  }

  private <R> void go(RegionContext context, Work<R> work, Key from, Consumer<TxnOutcome<R>> done) {
    kv.read(
        context,
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
            case ReadOutcome.Granted(var view) -> {
              var keys = locked(view, work.isWanted(), from);
              // If the Region's data is being deleted, an empty scan proves nothing.
              var gone = view.confirm();
              if (gone != null) {
                done.accept(new TxnOutcome.Refused<>(gone));
              } else if (keys.isEmpty()) {
                done.accept(new TxnOutcome.Answered<>(work.good()));
              } else {
                change(context, work, keys, done);
              }
            }
          }
        });
  }

  private <R> void change(
      RegionContext context, Work<R> work, List<Key> keys, Consumer<TxnOutcome<R>> done) {
    transactions.execute(
        context,
        work.command().apply(keys),
        part -> {
          boolean goesOn =
              keys.size() == KEYS_AT_ONCE && part.equals(new TxnOutcome.Answered<>(work.good()));
          if (goesOn) {
            transactions.later(() -> go(context, work, keys.getLast().next(), done));
          } else {
            done.accept(part);
          }
        });
  }

  private List<Key> locked(RegionView view, Predicate<Lock> isWanted, Key from) {
    var whole = view.region().range();
    var start = from.compareTo(whole.start()) > 0 ? from : whole.start();
    var range = new KeyRange(start, whole.end());
    var inMemory = transactions.pessimistic().in(view, range);
    return List.copyOf(
        LockScan.first(view.reads(), range, inMemory, isWanted, KEYS_AT_ONCE).keySet());
  }
}
