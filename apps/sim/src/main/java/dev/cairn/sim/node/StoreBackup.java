package dev.cairn.sim.node;

import dev.cairn.backup.full.BackupListener;
import dev.cairn.backup.full.BackupSpec;
import dev.cairn.backup.full.FullBackupWorker;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.store.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The production backup workers in one run of a store's process.
///
/// Used by the process's fibers.
public final class StoreBackup {
  private final Store store;
  private final SimProcess process;
  private final SimBackup backup;
  private final Mutant mutant;
  private final EarlyFlushMutant earlyFlush = new EarlyFlushMutant();
  private final LogBackupWorker worker;
  private final FullBackupWorker fullWorker;

  StoreBackup(
      SimulatedCluster cluster,
      SimProcess process,
      Store store,
      SimTxnService txn,
      SimPdClient pd,
      StoreBreaks breaks,
      Consumer<Throwable> onFatal) {
    this.store = store;
    this.process = process;
    this.backup = cluster.backup();
    this.mutant = cluster.mutant();
    this.worker =
        new LogBackupWorker(
            new LogBackupWorker.Dependencies(
                store,
                txn.concurrencyManager(),
                RawFormat.V1,
                new SimLogTaskGateway(pd, backup, breaks.gateway(), mutant),
                _ -> openStorage(),
                process.env(),
                backup::limits,
                onFatal));
    breaks.attach(worker);
    this.fullWorker =
        new FullBackupWorker(
            new FullBackupWorker.Dependencies(
                txn.concurrencyManager(),
                txn.maxTsLimit(),
                RawFormat.V1,
                process.env(),
                backup.limits().memoryBytes(),
                onFatal::accept,
                onFatal));
  }

  private ExternalStorage openStorage() {
    var storage = backup.connect(backup.log().storage(), process);
    if (mutant == Mutant.FLUSH_ANSWERS_EARLY) {
      return earlyFlush.watch(storage);
    }
    return mutant.needsBackup() ? new ManifestMutant(storage, mutant, backup.log()) : storage;
  }

  void start() {
    worker.start();
  }

  void close() {
    worker.close();
    fullWorker.close();
  }

  public long id() {
    return store.id();
  }

  /// The name of the store's machine.
  public String name() {
    return process.machine().name();
  }

  /// Whether the store believes that it leads the Region of `key`.
  public boolean leads(Key key) {
    return store.leaderRegions().stream().anyMatch(view -> view.region().range().contains(key));
  }

  /// Starts a job of the full backup, unless the worker is busy.
  public void backUp(BackupSpec spec, BackupListener listener) {
    var _ =
        fullWorker.start(store, spec, _ -> backup.connect(backup.fullStorage(), process), listener);
  }

  public CompletableFuture<List<FlushResult>> forceFlush() {
    var answer = worker.forceFlush();
    return mutant == Mutant.FLUSH_ANSWERS_EARLY ? earlyFlush.hasten(answer) : answer;
  }
}
