package dev.cairn.raft.role;

import java.util.ArrayDeque;
import java.util.Deque;

/// Tracks the bytes of uncommitted proposals, to bound the log growth of a leader without a quorum.
public final class UncommittedWindow {
  private final long max;
  private final Deque<Proposal> proposals = new ArrayDeque<>();
  private long bytes;

  private record Proposal(long lastIndex, long bytes) {}

  /// Creates a window with a limit of `max` bytes.
  public UncommittedWindow(long max) {
    this.max = max;
  }

  /// Whether a proposal of this size fits; an empty window accepts any size.
  public boolean admits(long weight) {
    return bytes == 0 || bytes + weight <= max;
  }

  /// Adds a proposal.
  public void add(long lastIndex, long weight) {
    proposals.add(new Proposal(lastIndex, weight));
    bytes += weight;
  }

  /// Releases the proposals committed up to this index.
  public void committed(long index) {
    while (!proposals.isEmpty() && proposals.getFirst().lastIndex <= index) {
      bytes -= proposals.removeFirst().bytes;
    }
  }

  /// The uncommitted bytes.
  public long bytes() {
    return bytes;
  }

  /// The limit in bytes.
  public long max() {
    return max;
  }
}
