package dev.cairn.store.config;

import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.Default;

/// The `[readpool]` section. It sizes three pools: for scans and batch reads, for reads that must
/// wait for Raft, and for transaction commands that had to wait.
///
/// @param maxThreadCount Number of threads in each read pool and in the transaction pool. At least
///   1. Grows with the machine.
/// @param maxTasks Queue length of each read pool and of the transaction pool, above which requests
///   get ServerIsBusy. At least 1.
public record ReadpoolSettings(@Default("2") int maxThreadCount, @Default("2048") int maxTasks) {
  public ReadpoolSettings {
    ConfigChecks.requireAtLeastOne("max-thread-count", maxThreadCount);
    ConfigChecks.requireAtLeastOne("max-tasks", maxTasks);
  }
}
