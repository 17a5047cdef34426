package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.FlashbackRollbackLocks;
import dev.cairn.mvcc.command.FlashbackWrite;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Restores a Region's keys to their values at an earlier timestamp. It writes new versions, so
/// reads between that timestamp and the flashback are unaffected.
///
/// 1. [#prepare]: the Region enters the flashback state, rejects other requests and rolls back its
///    locks. The client prepares all Regions, then gets the commit ts.
/// 2. [#restore]: every key changed since the target ts gets its old value, and the Region leaves
///    the flashback state.
///
/// A Region refuses to enter while one of its locks may belong to a commit at or before the target
/// ts, since it would roll that back.
///
/// Both phases can be retried on any leader, because scans skip finished keys. The result is an
/// error message, empty on success. Thread-safe.
public record Flashback(ReplicatedKv kv, TxnScheduler scheduler) {
  private static final int BATCH_KEYS_MAX = 256;

  /// Lower than any flashback ts, so a Region left in an abandoned flashback can enter a new one.
  private static final long MIN_TS = 1;

  /// The parameters of one flashback.
  ///
  /// @param range stored keys to restore
  /// @param targetTs the timestamp to restore to
  /// @param startTs identifies the flashback; greater than the target ts
  /// @param commitTs of the new versions; greater than `startTs`, or 0 if not yet known
  public record FlashbackRequest(KeyRange range, long targetTs, long startTs, long commitTs) {
    private String validate() {
      boolean isInOrder =
          Timestamps.isAfter(startTs, targetTs)
              && (commitTs == 0 || Timestamps.isAfter(commitTs, startTs));
      return targetTs != 0 && isInOrder
          ? ""
          : "invalid flashback timestamps: need 0 < version (%s) < start_ts (%s) < commit_ts (%s)"
              .formatted(
                  Long.toUnsignedString(targetTs),
                  Long.toUnsignedString(startTs),
                  Long.toUnsignedString(commitTs));
    }
  }

  /// When the safe point is checked.
  private enum Phase {
    BEFORE_ENTERING,
    AFTER_ENTERING,
    RESTORING
  }

  /// Finds the next batch of unprocessed keys in a range.
  private interface KeyScanner {
    List<Key> find(RegionView view, KeyRange range);
  }

  /// Puts the Region into the flashback state and rolls back the locks in the range.
  public void prepare(
      RegionContext context, FlashbackRequest request, Consumer<TxnOutcome<String>> done) {
    String invalid = request.validate();
    if (!invalid.isEmpty()) {
      done.accept(new TxnOutcome.Completed<>(invalid));
      return;
    }
    checkSafePoint(
        context, request, Phase.BEFORE_ENTERING, () -> checkLocks(context, request, done), done);
  }

  private void checkLocks(
      RegionContext context, FlashbackRequest request, Consumer<TxnOutcome<String>> done) {
    kv.read(
        context.at(MIN_TS),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
            case ReadOutcome.Granted(var view) -> {
              var refusal = view.region().flashback() == 0 ? lockRefusal(view, request) : null;
              if (refusal == null) {
                enterAndRollBackLocks(context, request, done);
              } else {
                done.accept(refusal);
              }
            }
          }
        });
  }

  private static @Nullable TxnOutcome<String> lockRefusal(
      RegionView view, FlashbackRequest request) {
    Predicate<Lock> mayBeCommitted =
        lock ->
            (lock.kind() == Lock.Kind.PUT || lock.kind() == Lock.Kind.DELETE)
                && Timestamps.isBefore(lock.startTs(), request.targetTs())
                && !Timestamps.isAfter(lock.minCommitTs(), request.targetTs());
    try {
      var range = intersection(request.range(), view.region().range());
      var locks = LockScan.first(view.reads(), range, Map.of(), mayBeCommitted, 1);
      return locks.isEmpty()
          ? null
          : new TxnOutcome.Completed<>(
              "a transaction that may have committed before the flashback's version still has a lock; read the range first, which resolves it");
    } catch (CorruptDataException corrupt) {
      return new TxnOutcome.Refused<>(RegionError.ServerBusy.of(corrupt));
    }
  }

  /// Runs `next` unless GC may have removed the versions to restore. A Region in a flashback
  /// applies no GC deletions, so the check made after entering holds until the end; if it fails,
  /// the Region leaves the flashback again. A repeated prepare that is refused leaves it in, to be
  /// restored.
  private void checkSafePoint(
      RegionContext context,
      FlashbackRequest request,
      Phase phase,
      Runnable next,
      Consumer<TxnOutcome<String>> done) {
    kv.read(
        context.at(MIN_TS),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
            case ReadOutcome.Granted(var view) -> {
              boolean hasEntered = view.region().flashback() == request.startTs();
              var error = SafePointCheck.range(view, request.range(), request.targetTs());
              if (error == null || (hasEntered && phase == Phase.RESTORING)) {
                next.run();
                return;
              }
              var refusal = new TxnOutcome.Completed<>(error.getAbort());
              if (phase == Phase.AFTER_ENTERING) {
                writeFlashbackState(
                    context.at(MIN_TS),
                    new WriteCommand.Flashback(request.startTs(), false),
                    exitOutcome -> done.accept(isSuccess(exitOutcome) ? refusal : exitOutcome));
              } else {
                done.accept(refusal);
              }
            }
          }
        });
  }

  private void enterAndRollBackLocks(
      RegionContext context, FlashbackRequest request, Consumer<TxnOutcome<String>> done) {
    var targetContext = context.at(request.targetTs());
    writeFlashbackState(
        context.at(MIN_TS),
        new WriteCommand.Flashback(request.startTs(), true),
        outcome -> {
          if (isSuccess(outcome)) {
            Function<List<Key>, Command<String>> rollBack =
                keys -> new FlashbackRollbackLocks(keys, request.startTs());
            var loop =
                new BatchLoop(targetContext, request.range(), this::scanLockedKeys, rollBack, done);
            scheduler.executeAsync(
                () -> checkSafePoint(context, request, Phase.AFTER_ENTERING, loop, done));
          } else {
            done.accept(outcome);
          }
        });
  }

  /// Restores the range and ends the Region's flashback state. Reads on the calling thread.
  public void restore(
      RegionContext context, FlashbackRequest request, Consumer<TxnOutcome<String>> done) {
    String invalid = request.validate();
    if (!invalid.isEmpty()) {
      done.accept(new TxnOutcome.Completed<>(invalid));
      return;
    }
    var targetContext = context.at(request.targetTs());
    var loop =
        new BatchLoop(
            targetContext,
            request.range(),
            (view, part) -> scanChangedKeys(view.reads(), part, request),
            keys ->
                new FlashbackWrite(keys, request.targetTs(), request.startTs(), request.commitTs()),
            outcome -> {
              if (isSuccess(outcome)) {
                writeFlashbackState(
                    targetContext, new WriteCommand.Flashback(request.startTs(), false), done);
              } else {
                done.accept(outcome);
              }
            });
    checkSafePoint(context, request, Phase.RESTORING, loop, done);
  }

  private void writeFlashbackState(
      RegionContext context, WriteCommand.Flashback command, Consumer<TxnOutcome<String>> done) {
    kv.write(
        context,
        command,
        outcome ->
            done.accept(
                outcome instanceof WriteOutcome.Refused(var error)
                    ? new TxnOutcome.Refused<>(error)
                    : new TxnOutcome.Completed<>("")));
  }

  private static KeyRange intersection(KeyRange range, KeyRange region) {
    Key start = range.start().compareTo(region.start()) < 0 ? region.start() : range.start();
    Key end = region.end();
    if (!range.end().isEmpty() && (end.isEmpty() || range.end().compareTo(end) < 0)) {
      end = range.end();
    }
    return !end.isEmpty() && start.compareTo(end) > 0
        ? new KeyRange(end, end)
        : new KeyRange(start, end);
  }

  private static boolean isSuccess(TxnOutcome<String> outcome) {
    return outcome instanceof TxnOutcome.Completed<String>(var invalid) && invalid.isEmpty();
  }

  private List<Key> scanLockedKeys(RegionView view, KeyRange range) {
    var inMemory = scheduler.pessimisticLocks().scan(view, range);
    return LockScan.firstKeys(view.reads(), range, inMemory, _ -> true, BATCH_KEYS_MAX);
  }

  /// Finds keys whose latest change is after the target ts and is not the flashback's own.
  private static List<Key> scanChangedKeys(Reads reads, KeyRange range, FlashbackRequest request) {
    var keys = new ArrayList<Key>();
    try (var cursor = TxnCursor.writes(reads, range);
        var reader = new MvccReader(reads)) {
      boolean more = cursor.seekToFirst();
      while (more && keys.size() < BATCH_KEYS_MAX) {
        var key = StoredKeys.key(cursor.key());
        var newest = reader.getPutOrDelete(key, request.commitTs());
        if (newest != null
            && Timestamps.isAfter(newest.commitTs(), request.targetTs())
            && newest.commitTs() != request.commitTs()) {
          keys.add(key);
        }
        more = cursor.seek(Key.of(StoredKeys.version(key, 0)).next().bytes());
      }
    }
    return keys;
  }

  /// Runs a command on each batch of keys that a scan finds, until it finds none.
  private final class BatchLoop implements Runnable {
    private final RegionContext context;
    private final KeyScanner scanner;
    private final Function<List<Key>, Command<String>> commandFactory;
    private final Consumer<TxnOutcome<String>> done;
    private KeyRange remaining;

    BatchLoop(
        RegionContext context,
        KeyRange range,
        KeyScanner scanner,
        Function<List<Key>, Command<String>> commandFactory,
        Consumer<TxnOutcome<String>> done) {
      this.context = context;
      this.remaining = range;
      this.scanner = scanner;
      this.commandFactory = commandFactory;
      this.done = done;
    }

    @Override
    public void run() {
      kv.read(
          context,
          outcome -> {
            switch (outcome) {
              case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
              case ReadOutcome.Granted(var view) -> processBatch(view);
            }
          });
    }

    private void processBatch(RegionView view) {
      List<Key> found;
      try {
        found = scanner.find(view, intersection(remaining, view.region().range()));
      } catch (CorruptDataException corrupt) {
        done.accept(new TxnOutcome.Refused<>(RegionError.ServerBusy.of(corrupt)));
        return;
      } catch (RecordException unreadable) {
        var staleError = view.confirm();
        done.accept(
            staleError == null
                ? new TxnOutcome.Completed<>(String.valueOf(unreadable.getMessage()))
                : new TxnOutcome.Refused<>(staleError));
        return;
      }
      var viewError = view.confirm();
      if (viewError != null) {
        done.accept(new TxnOutcome.Refused<>(viewError));
      } else if (found.isEmpty()) {
        done.accept(new TxnOutcome.Completed<>(""));
      } else {
        // The next scan skips the keys that this batch finishes.
        remaining = new KeyRange(found.getFirst(), remaining.end());
        scheduler.execute(context, commandFactory.apply(found), this::onBatchDone);
      }
    }

    private void onBatchDone(TxnOutcome<String> outcome) {
      if (isSuccess(outcome)) {
        scheduler.executeAsync(this);
      } else {
        done.accept(outcome);
      }
    }
  }
}
