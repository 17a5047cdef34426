package dev.cairn.runner;

import dev.cairn.runner.worker.ClassResult;
import java.time.Duration;
import java.time.Instant;

/// A finished part of a run: the build, the lint or a test class.
record Step(Phase phase, String name, Instant start, Instant end, ClassResult result) {
  enum Phase {
    BUILD("format check and compilation"),
    LINT("lint"),
    UNIT("unit tests"),
    INTEGRATION("integration tests");

    final String label;

    Phase(String label) {
      this.label = label;
    }
  }

  Duration elapsed() {
    return Duration.between(start, end);
  }
}
