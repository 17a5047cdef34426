package dev.cairn.it.cluster;

import java.util.Optional;

/// Watches a cluster during one attempt of a test's steps.
interface DisturbanceMonitor extends AutoCloseable {
  /// Stops watching, and names the election or pause that occurred, if any.
  Optional<String> disturbance() throws InterruptedException;

  @Override
  void close();
}
