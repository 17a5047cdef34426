package dev.cairn.backup.log;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The calls of a store's log backup to PD. No call blocks, and every future completes eventually.
public interface LogTaskGateway {
  /// Sends a report and returns the task, if there is one.
  CompletableFuture<Optional<LogTask>> heartbeat(LogReport report);

  /// A timestamp that is allocated after this call.
  CompletableFuture<Long> timestamp();
}
