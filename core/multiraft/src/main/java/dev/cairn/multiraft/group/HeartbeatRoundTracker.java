package dev.cairn.multiraft.group;

import java.util.ArrayDeque;

/// Records the start time of each of a leader's heartbeat rounds, for lease renewal, until a quorum
/// acknowledges that round or a later one.
///
/// Thread: the group's poller.
final class HeartbeatRoundTracker {
  private static final int PENDING_MAX = 64;

  private record Round(long number, long startedNanos) {}

  private final ArrayDeque<Round> pending = new ArrayDeque<>();
  private long lastStarted;
  private long lastConfirmed;

  /// Records the start of round `number`. Call it before any of its messages is sent.
  void onStarted(long number, long nowNanos) {
    if (number <= lastStarted) {
      return;
    }
    lastStarted = number;
    if (pending.size() == PENDING_MAX) {
      pending.removeFirst();
    }
    pending.addLast(new Round(number, nowNanos));
  }

  /// Records that a quorum has acknowledged round `number`. Returns whether [#confirmedNanos] has
  /// advanced.
  boolean onConfirmed(long number) {
    if (number <= lastConfirmed) {
      return false;
    }
    lastConfirmed = number;
    boolean advanced = false;
    while (!pending.isEmpty() && pending.getFirst().number() <= number) {
      confirmedNanos = pending.removeFirst().startedNanos();
      advanced = true;
    }
    return advanced;
  }

  private long confirmedNanos;

  /// The start time of the latest confirmed round.
  long confirmedNanos() {
    return confirmedNanos;
  }
}
