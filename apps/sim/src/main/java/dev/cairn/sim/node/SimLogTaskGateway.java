package dev.cairn.sim.node;

import dev.cairn.backup.log.LogReport;
import dev.cairn.backup.log.LogTask;
import dev.cairn.backup.log.LogTaskGateway;
import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The calls of a store's log backup to the simulated PD.
record SimLogTaskGateway(SimPdClient pd, SimBackup backup, BreakGateway breaks, Mutant mutant)
    implements LogTaskGateway {
  @Override
  public CompletableFuture<Optional<LogTask>> heartbeat(LogReport report) {
    return pd.request(services -> services.logTasks().heartbeat(report));
  }

  @Override
  public CompletableFuture<Long> timestamp() {
    return pd.request(services -> backup.allocateTs(services.oracle()));
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> breaksAfter(long timestamp) {
    return mutant == Mutant.LOG_IGNORES_BREAKS
        ? CompletableFuture.completedFuture(List.of())
        : breaks.after(timestamp);
  }
}
