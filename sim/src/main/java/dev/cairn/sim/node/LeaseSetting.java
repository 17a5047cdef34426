package dev.cairn.sim.node;

/// The leader lease of one run of a store's process.
enum LeaseSetting {
  DEFAULT(4),
  LONG(8),
  /// As in a release whose heartbeats do not announce the lease.
  LONG_UNANNOUNCED(8);

  private final int ticks;

  LeaseSetting(int ticks) {
    this.ticks = ticks;
  }

  int ticks() {
    return ticks;
  }
}
