package dev.cairn.pd.schedule.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.StoreInfo;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The moves that balancing has made in the last ten minutes, which it does not undo. Each move
/// improves the balance when it is planned, but sizes, loads and free space fluctuate, and
/// schedulers have different goals.
///
/// Not thread-safe.
public final class RecentMoves {
  private static final long RETENTION_NANOS = Duration.ofMinutes(10).toNanos();

  private final Clock clock;
  private final Map<Long, List<Double>> weightsByStore = new HashMap<>();

  /// Oldest first.
  private final LinkedHashMap<Move, Made> moves = new LinkedHashMap<>();

  /// What a move balances.
  enum Goal {
    /// Leader counts or Region sizes.
    AMOUNT,
    /// The load of hot Regions. It may undo a move that was made for [#AMOUNT].
    LOAD
  }

  /// A move off the store `from`.
  ///
  /// @param to the new leader's store; 0 for a replica, which must not return by a detour either
  record Move(long region, long from, long to) {
    static Move ofReplica(long region, long from) {
      return new Move(region, from, 0);
    }

    static Move ofLeader(long region, long from, long to) {
      return new Move(region, from, to);
    }
  }

  private record Made(long nanos, Goal goal) {}

  public RecentMoves(Clock clock) {
    this.clock = clock;
  }

  void record(Move move, Goal goal) {
    moves.putLast(move, new Made(clock.monotonicNanos(), goal));
  }

  /// Whether a new replica on the store `to` would undo a recent move.
  boolean undoesReplicaMove(long region, long to, Goal goal) {
    return isProtected(Move.ofReplica(region, to), goal);
  }

  /// Whether this leader transfer would undo a recent one.
  boolean undoesTransfer(long region, long from, long to, Goal goal) {
    return isProtected(Move.ofLeader(region, to, from), goal);
  }

  private boolean isProtected(Move move, Goal goal) {
    var made = moves.get(move);
    return made != null && (goal == Goal.AMOUNT || made.goal == Goal.LOAD);
  }

  /// Forgets old moves, and all moves if an administrator has changed a store's weights.
  public void expire(List<StoreInfo> stores) {
    for (var store : stores) {
      var weights = List.of(store.tuning().leaderWeight(), store.tuning().regionWeight());
      var previous = weightsByStore.put(store.id(), weights);
      if (previous != null && !previous.equals(weights)) {
        moves.clear();
      }
    }
    long now = clock.monotonicNanos();
    while (!moves.isEmpty() && now - moves.firstEntry().getValue().nanos >= RETENTION_NANOS) {
      moves.pollFirstEntry();
    }
  }
}
