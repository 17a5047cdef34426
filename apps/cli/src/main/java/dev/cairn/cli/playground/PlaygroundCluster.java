package dev.cairn.cli.playground;

import java.util.concurrent.CompletableFuture;

/// The running servers of a playground: PD and the stores.
interface PlaygroundCluster {
  /// Starts PD; returns when it is serving or its process has started.
  void startPd();

  /// Starts store `index` (from 0); returns when it is serving or its process has started.
  void startStore(int index);

  /// Completes, never exceptionally, with the cause when a server fails.
  CompletableFuture<Throwable> failure();

  /// Whether the playground exits when a server fails. Servers in one process stop together;
  /// separate processes keep running, so that users can test failures.
  boolean exitsOnFailure();

  /// Stops all servers, stores first.
  void stop();
}
