package dev.cairn.mvcc.concurrency;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Lets two kinds of write to a Region take turns: those that store long values of transactions,
/// and raw writes that first look for such values. Writes of one kind run concurrently. A turn
/// admits no more writes once the other kind waits, so neither starves.
///
/// Thread-safe; no method blocks.
public final class TxnValueLatch {
  private final Map<Long, Turn> turns = new ConcurrentHashMap<>();

  /// The kind of a write.
  public enum Side {
    TRANSACTION,
    RAW
  }

  /// Accessed only within `compute` of its Region.
  private static final class Turn {
    private final Side side;
    private final List<Runnable> sameSide = new ArrayList<>();
    private final List<Runnable> otherSide;
    private int holders;

    Turn(Side side, int holders, List<Runnable> otherSide) {
      this.side = side;
      this.holders = holders;
      this.otherSide = otherSide;
    }

    Turn next() {
      return new Turn(side == Side.RAW ? Side.TRANSACTION : Side.RAW, otherSide.size(), sameSide);
    }
  }

  /// Runs `onAcquired` on this thread or in a later [#release]. It must not block, and one release
  /// must follow. The caller limits the memory of waiting writes.
  public void acquire(long region, Side side, Runnable onAcquired) {
    var admitted = new ArrayList<Runnable>(1);
    turns.compute(
        region,
        (_, current) -> {
          var turn = current == null ? new Turn(side, 0, new ArrayList<>()) : current;
          if (turn.side != side) {
            turn.otherSide.add(onAcquired);
          } else if (!turn.otherSide.isEmpty()) {
            turn.sameSide.add(onAcquired);
          } else {
            turn.holders++;
            admitted.add(onAcquired);
          }
          return turn;
        });
    admitted.forEach(Runnable::run);
  }

  /// Ends one write. The last of a turn starts the waiting writes of the other kind.
  public void release(long region) {
    var admitted = new ArrayList<Runnable>();
    turns.computeIfPresent(
        region,
        (_, turn) -> {
          if (--turn.holders > 0) {
            return turn;
          }
          admitted.addAll(turn.otherSide);
          return admitted.isEmpty() ? null : turn.next();
        });
    admitted.forEach(Runnable::run);
  }
}
