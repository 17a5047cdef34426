package dev.cairn.testkit.cluster;

import dev.cairn.engine.replicated.RegionError;

/// Thrown when a store rejects a read with a Region error.
public final class ReadRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient RegionError error;

  ReadRejectedException(RegionError error) {
    super(error.message());
    this.error = error;
  }

  public RegionError error() {
    return error;
  }
}
