package dev.cairn.sim.check;

/// An edge of the dependency graph: transaction `from` must precede transaction `to`.
record Dependency(int from, int to, Kind kind, String reason) {
  enum Kind {
    /// `to` appended after an element that `from` appended (ww).
    WRITE_WRITE,
    /// `to` read an element that `from` appended (wr).
    WRITE_READ,
    /// `from` did not see an element that `to` appended (rw, an anti-dependency).
    READ_WRITE,
    /// `from` completed before `to` began.
    REAL_TIME
  }

  @Override
  public String toString() {
    return "T%d before T%d (%s): %s".formatted(from, to, kind, reason);
  }
}
