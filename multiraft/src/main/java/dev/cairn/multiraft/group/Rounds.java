package dev.cairn.multiraft.group;

import java.util.ArrayDeque;

/// Records the start time of each of a leader's heartbeat rounds, for lease renewal, until a quorum
/// acknowledges that round or a later one.
///
/// Thread: the group's poller.
final class Rounds {
  private static final int KEPT_MAX = 64;

  private record Round(long number, long startedNanos) {}

  private final ArrayDeque<Round> open = new ArrayDeque<>();
  private long lastStarted;
  private long lastConfirmed;

  /// Records the start of round `number`. Call it before any of its messages is sent.
  void started(long number, long nowNanos) {
    if (number <= lastStarted) {
      return;
    }
    lastStarted = number;
    if (open.size() == KEPT_MAX) {
      open.removeFirst();
    }
    open.addLast(new Round(number, nowNanos));
  }

  /// Records that a quorum has acknowledged round `number`. Returns whether [#confirmedNanos] has
  /// advanced.
  boolean confirmed(long number) {
    if (number <= lastConfirmed) {
      return false;
    }
    lastConfirmed = number;
    boolean known = false;
    while (!open.isEmpty() && open.getFirst().number() <= number) {
      confirmedNanos = open.removeFirst().startedNanos();
      known = true;
    }
    return known;
  }

  private long confirmedNanos;

  /// The start time of the latest confirmed round.
  long confirmedNanos() {
    return confirmedNanos;
  }
}
