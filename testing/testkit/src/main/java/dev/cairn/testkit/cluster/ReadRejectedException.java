package dev.cairn.testkit.cluster;

import dev.cairn.engine.replicated.RegionError;

/// Thrown when a store rejects a read with a Region error.
public final class ReadRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ReadRejectedException(RegionError error) {
    super(error.message());
  }
}
