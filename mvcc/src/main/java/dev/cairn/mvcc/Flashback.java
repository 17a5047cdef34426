package dev.cairn.mvcc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.RestoreKeys;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.UndoLocks;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.TxnCursor;
import dev.cairn.mvcc.read.Versions;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Restores a Region's keys to their values at an earlier timestamp. It writes new versions, so
/// reads between that timestamp and the flashback are unaffected.
///
/// 1. [#prepare]: the Region enters the flashback state, rejects other requests and rolls back its
///    locks. The client prepares all Regions, then gets the commit ts.
/// 2. [#restore]: every key changed since the target ts gets its old value, and the Region leaves
///    the flashback state.
///
/// The client must ensure that no transaction is partly committed at the target ts.
///
/// Both phases can be retried on any leader, because scans skip finished keys. The result is an
/// error message, empty on success. Thread-safe.
public record Flashback(ReplicatedKv kv, Transactions transactions) {
  private static final int KEYS_AT_ONCE = 256;

  /// Lower than any flashback ts, so a Region left in an abandoned flashback can enter a new one.
  private static final long LONG_AGO = 1;

  /// The parameters of one flashback.
  ///
  /// @param range stored keys to restore
  /// @param moment the timestamp to restore to
  /// @param startTs identifies the flashback; greater than the target ts
  /// @param commitTs of the new versions; greater than `startTs`, or 0 if not yet known
  public record Goal(KeyRange range, long moment, long startTs, long commitTs) {
    private String refuse() {
      boolean isInOrder =
          Timestamps.isAfter(startTs, moment)
              && (commitTs == 0 || Timestamps.isAfter(commitTs, startTs));
      return moment != 0 && isInOrder
          ? ""
          : "invalid flashback timestamps: need 0 < version (%s) < start_ts (%s) < commit_ts (%s)"
              .formatted(
                  Long.toUnsignedString(moment),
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
  private interface Search {
    List<Key> find(RegionView view, KeyRange range);
  }

  /// Puts the Region into the flashback state and rolls back the locks in the range.
  public void prepare(RegionContext context, Goal goal, Consumer<TxnOutcome<String>> done) {
    String wrong = goal.refuse();
    if (!wrong.isEmpty()) {
      done.accept(new TxnOutcome.Answered<>(wrong));
      return;
    }
    checkSafePoint(context, goal, Phase.BEFORE_ENTERING, () -> begin(context, goal, done), done);
  }

  /// Runs `next` unless GC may have removed the versions to restore. A Region in a flashback
  /// applies no GC deletions, so the check made after entering holds until the end; if it fails,
  /// the Region leaves the flashback again. A repeated prepare that is refused leaves it in, to be
  /// restored.
  private void checkSafePoint(
      RegionContext context,
      Goal goal,
      Phase phase,
      Runnable next,
      Consumer<TxnOutcome<String>> done) {
    kv.read(
        context.at(LONG_AGO),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
            case ReadOutcome.Granted(var view) -> {
              boolean hasEntered = view.region().flashback() == goal.startTs();
              var error = SafePointCheck.range(view, goal.range(), goal.moment());
              if (error == null || (hasEntered && phase == Phase.RESTORING)) {
                next.run();
                return;
              }
              var refusal = new TxnOutcome.Answered<>(error.getAbort());
              if (phase == Phase.AFTER_ENTERING) {
                enter(
                    context.at(LONG_AGO),
                    new WriteCommand.Flashback(goal.startTs(), false),
                    left -> done.accept(isGood(left) ? refusal : left));
              } else {
                done.accept(refusal);
              }
            }
          }
        });
  }

  private void begin(RegionContext context, Goal goal, Consumer<TxnOutcome<String>> done) {
    var before = context.at(goal.moment());
    enter(
        context.at(LONG_AGO),
        new WriteCommand.Flashback(goal.startTs(), true),
        outcome -> {
          if (isGood(outcome)) {
            Function<List<Key>, Command<String>> undo = keys -> new UndoLocks(keys, goal.startTs());
            var walk = new Walk(before, goal.range(), this::locked, undo, done);
            transactions.later(
                () -> checkSafePoint(context, goal, Phase.AFTER_ENTERING, walk, done));
          } else {
            done.accept(outcome);
          }
        });
  }

  /// Restores the range and ends the Region's flashback state. Reads on the calling thread.
  public void restore(RegionContext context, Goal goal, Consumer<TxnOutcome<String>> done) {
    String wrong = goal.refuse();
    if (!wrong.isEmpty()) {
      done.accept(new TxnOutcome.Answered<>(wrong));
      return;
    }
    var before = context.at(goal.moment());
    var walk =
        new Walk(
            before,
            goal.range(),
            (view, part) -> changed(view.reads(), part, goal),
            keys -> new RestoreKeys(keys, goal.moment(), goal.startTs(), goal.commitTs()),
            outcome -> {
              if (isGood(outcome)) {
                enter(before, new WriteCommand.Flashback(goal.startTs(), false), done);
              } else {
                done.accept(outcome);
              }
            });
    checkSafePoint(context, goal, Phase.RESTORING, walk, done);
  }

  private void enter(
      RegionContext context, WriteCommand.Flashback step, Consumer<TxnOutcome<String>> done) {
    kv.write(
        context,
        step,
        outcome ->
            done.accept(
                outcome instanceof WriteOutcome.Refused(var error)
                    ? new TxnOutcome.Refused<>(error)
                    : new TxnOutcome.Answered<>("")));
  }

  private static boolean isGood(TxnOutcome<String> outcome) {
    return outcome instanceof TxnOutcome.Answered<String>(var wrong) && wrong.isEmpty();
  }

  private List<Key> locked(RegionView view, KeyRange range) {
    var inMemory = transactions.pessimistic().in(view, range);
    return List.copyOf(
        LockScan.first(view.reads(), range, inMemory, _ -> true, KEYS_AT_ONCE).keySet());
  }

  /// Finds keys whose latest change is after the target ts and is not the flashback's own.
  private static List<Key> changed(Reads reads, KeyRange range, Goal goal) {
    var keys = new ArrayList<Key>();
    try (var cursor = TxnCursor.commits(reads, range);
        var versions = new Versions(reads)) {
      boolean more = cursor.seekToFirst();
      while (more && keys.size() < KEYS_AT_ONCE) {
        var key = StoredKeys.key(cursor.key());
        var newest = versions.change(key, goal.commitTs());
        if (newest != null
            && Timestamps.isAfter(newest.commitTs(), goal.moment())
            && newest.commitTs() != goal.commitTs()) {
          keys.add(key);
        }
        more = cursor.seek(Key.of(StoredKeys.version(key, 0)).next().bytes());
      }
    }
    return keys;
  }

  /// Runs a command on each batch of keys that a scan finds, until it finds none.
  private final class Walk implements Runnable {
    private final RegionContext context;
    private final Search search;
    private final Function<List<Key>, Command<String>> work;
    private final Consumer<TxnOutcome<String>> done;
    private KeyRange left;

    Walk(
        RegionContext context,
        KeyRange range,
        Search search,
        Function<List<Key>, Command<String>> work,
        Consumer<TxnOutcome<String>> done) {
      this.context = context;
      this.left = range;
      this.search = search;
      this.work = work;
      this.done = done;
    }

    @Override
    public void run() {
      kv.read(
          context,
          outcome -> {
            switch (outcome) {
              case ReadOutcome.Refused(var error) -> done.accept(new TxnOutcome.Refused<>(error));
              case ReadOutcome.Granted(var view) -> look(view);
            }
          });
    }

    private void look(RegionView view) {
      List<Key> found;
      try {
        found = search.find(view, within(view.region().range()));
      } catch (RecordException unreadable) {
        var gone = view.confirm();
        done.accept(
            gone == null
                ? new TxnOutcome.Answered<>(String.valueOf(unreadable.getMessage()))
                : new TxnOutcome.Refused<>(gone));
        return;
      }
      var changed = view.confirm();
      if (changed != null) {
        done.accept(new TxnOutcome.Refused<>(changed));
      } else if (found.isEmpty()) {
        done.accept(new TxnOutcome.Answered<>(""));
      } else {
        // The next scan skips the keys that this batch finishes.
        left = new KeyRange(found.getFirst(), left.end());
        transactions.execute(context, work.apply(found), this::hear);
      }
    }

    private void hear(TxnOutcome<String> outcome) {
      if (isGood(outcome)) {
        transactions.later(this);
      } else {
        done.accept(outcome);
      }
    }

    private KeyRange within(KeyRange region) {
      Key start = left.start().compareTo(region.start()) < 0 ? region.start() : left.start();
      Key end = region.end();
      if (!left.end().isEmpty() && (end.isEmpty() || left.end().compareTo(end) < 0)) {
        end = left.end();
      }
      return !end.isEmpty() && start.compareTo(end) > 0
          ? new KeyRange(end, end)
          : new KeyRange(start, end);
    }
  }
}
