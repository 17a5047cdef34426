package dev.cairn.engine.replicated;

/// When a Raft entry was proposed and committed, in monotonic nanoseconds; 0 until then. Shared by
/// all requests in the entry.
///
/// Written by the Region's thread. The responding thread reads it after receiving the outcome from
/// that thread.
public final class EntryTimes {
  private long proposed;
  private long committed;

  /// Creates the times of an entry that has not been proposed yet.
  public EntryTimes() {}

  /// Records the time of the proposal.
  public void proposed(long nanos) {
    proposed = nanos;
  }

  /// Records the time of the commit.
  public void committed(long nanos) {
    committed = nanos;
  }

  /// When it was proposed.
  public long proposed() {
    return proposed;
  }

  long committed() {
    return committed;
  }
}
