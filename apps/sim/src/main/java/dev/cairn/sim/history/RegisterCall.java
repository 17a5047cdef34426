package dev.cairn.sim.history;

import java.util.Optional;

/// A request on one register. Written values are unique within a history, so a checker can match
/// each read to its write.
public sealed interface RegisterCall {
  String key();

  record Get(String key) implements RegisterCall {
    @Override
    public String toString() {
      return "get " + key;
    }
  }

  record Put(String key, String value) implements RegisterCall {
    @Override
    public String toString() {
      return "put " + key + " = " + value;
    }
  }

  record Delete(String key) implements RegisterCall {
    @Override
    public String toString() {
      return "delete " + key;
    }
  }

  /// Writes `value` if the register holds `expected`; an empty `expected` means an absent key.
  record CompareAndSet(String key, Optional<String> expected, String value)
      implements RegisterCall {
    @Override
    public String toString() {
      return "swap " + key + " from " + expected.orElse("nothing") + " to " + value;
    }
  }
}
