package dev.cairn.sim.history;

import java.util.Optional;

/// The result of a register operation, as its client saw it.
public sealed interface RegisterOutcome {
  /// The value read; empty if the key was absent.
  record Read(Optional<String> value) implements RegisterOutcome {
    @Override
    public String toString() {
      return value.orElse("nothing");
    }
  }

  /// The put or delete succeeded.
  record Done() implements RegisterOutcome {
    @Override
    public String toString() {
      return "done";
    }
  }

  /// A completed compare-and-set: whether it wrote, and the previous value.
  record Swapped(boolean wrote, Optional<String> previous) implements RegisterOutcome {
    @Override
    public String toString() {
      return (wrote ? "swapped, had " : "not swapped, had ") + previous.orElse("nothing");
    }
  }

  /// The operation had no effect and never will (Jepsen's `:fail`).
  record Refused() implements RegisterOutcome {
    @Override
    public String toString() {
      return "refused";
    }
  }

  /// The operation may take effect at any time after its invocation, or never (Jepsen's `:info`).
  record Unknown() implements RegisterOutcome {
    @Override
    public String toString() {
      return "unknown";
    }
  }
}
