package dev.cairn.raft.read;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/// The read index requests pending on a leader. Each waits for a heartbeat round to start, then for
/// a quorum to confirm it. Its read index is the commit index at the start of that round, which is
/// after the request arrived.
public final class LeaderReads {
  /// The maximum number of pending reads.
  public static final int MAX = 16_384;

  /// The maximum number of rounds in flight for reads. Further reads wait for one to finish, or for
  /// the heartbeat timer.
  public static final int MAX_ROUNDS = 4;

  private List<Read> waiting = new ArrayList<>();
  private final Deque<Round> rounds = new ArrayDeque<>();
  private int count;

  /// A read index request.
  ///
  /// @param from the requesting peer: the leader itself or a follower
  /// @param id that peer's id for the read
  public record Read(long from, long id) {}

  /// A read whose round was confirmed.
  ///
  /// @param index the index to apply before serving it
  public record Confirmed(Read read, long index) {}

  private record Round(long number, long index, List<Read> reads) {}

  /// Adds a read. Returns false if the limit is reached.
  public boolean add(Read read) {
    if (count == MAX) {
      return false;
    }
    waiting.add(read);
    count++;
    return true;
  }

  /// Whether to start a round for the waiting reads.
  public boolean wantsRound() {
    return !waiting.isEmpty() && rounds.size() < MAX_ROUNDS;
  }

  /// Assigns all waiting reads to a new round.
  public void roundBegins(long number, long commit) {
    if (!waiting.isEmpty()) {
      rounds.add(new Round(number, commit, waiting));
      waiting = new ArrayList<>();
    }
  }

  /// Confirms all rounds up to this one and passes on their reads in arrival order.
  public void confirm(long number, Consumer<Confirmed> ready) {
    while (!rounds.isEmpty() && rounds.getFirst().number <= number) {
      Round round = rounds.removeFirst();
      count -= round.reads.size();
      round.reads.forEach(read -> ready.accept(new Confirmed(read, round.index)));
    }
  }

  /// Drops all pending reads, when the leader steps down.
  public void drain(Consumer<Read> dropped) {
    rounds.forEach(round -> round.reads.forEach(dropped));
    waiting.forEach(dropped);
    rounds.clear();
    waiting.clear();
    count = 0;
  }
}
