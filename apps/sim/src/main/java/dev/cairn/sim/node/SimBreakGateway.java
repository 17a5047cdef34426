package dev.cairn.sim.node;

import dev.cairn.base.history.BreakGateway;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.sim.runtime.SimProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// A store's calls to the simulated PD's record of breaks. As in production, each is repeated for
/// about 15 s.
record SimBreakGateway(SimPdClient pd, SimProcess process, SimBreaks shared, Mutant mutant)
    implements BreakGateway {
  private static final int ATTEMPTS = 5;

  @Override
  public CompletableFuture<?> report(HistoryBreak change, Stage stage) {
    if (!shared.onReport(process.machine().name(), change, stage)) {
      return CompletableFuture.failedFuture(new TimeoutException("PD does not answer"));
    }
    return stage == Stage.OPEN
        ? open(change).thenCompose(_ -> delay()).thenRun(() -> shared.onOpened(change))
        : delay().thenCompose(_ -> send(change, stage));
  }

  private CompletableFuture<?> open(HistoryBreak change) {
    return mutant == Mutant.BREAK_AFTER_EFFECT
        ? CompletableFuture.completedFuture(change)
        : send(change, mutant == Mutant.BREAK_ENDS_EARLY ? Stage.ENDED : Stage.OPEN);
  }

  private CompletableFuture<Stage> send(HistoryBreak change, Stage stage) {
    return call(services -> services.breaks().report(change, stage), ATTEMPTS);
  }

  @Override
  public CompletableFuture<List<HistoryBreak>> after(long timestamp) {
    return call(services -> services.breaks().after(timestamp), ATTEMPTS)
        .thenApply(listed -> {
          shared.onListed(process.machine().name(), listed);
          return listed;
        });
  }

  private <T> CompletableFuture<T> call(Function<SimPdServices, T> request, int attempts) {
    var response = pd.request(request);
    return attempts == 1
        ? response
        : response.exceptionallyCompose(_ -> call(request, attempts - 1));
  }

  private CompletableFuture<?> delay() {
    var elapsed = new CompletableFuture<Boolean>();
    process.after(shared.nextDelayNanos(), () -> pd.execute(() -> elapsed.complete(true)));
    return elapsed;
  }
}
