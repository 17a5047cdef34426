package dev.cairn.runner;

import java.time.Duration;
import java.util.Optional;

/// A tier of tests. The POM's profile of the same name selects its tags.
enum Tier {
  DEFAULT,
  FULL,
  SOAK,
  TIDB;

  /// The time that a run should stay within on two cores, with the build.
  Optional<Duration> budget() {
    return switch (this) {
      case DEFAULT -> Optional.of(Duration.ofMinutes(12));
      case FULL -> Optional.of(Duration.ofMinutes(45));
      case SOAK, TIDB -> Optional.empty();
    };
  }

  /// Whether each of its tests may use the whole machine, so that they must run in turn.
  boolean loadsTheMachine() {
    return this == SOAK || this == TIDB;
  }
}
