package dev.cairn.server.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.mvcc.concurrency.WaitForGraph;
import dev.cairn.mvcc.concurrency.WaiterManager;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Detects deadlocks for the whole cluster while this store leads the first Region. That makes one
/// store at a time the detector, and lets others find it through PD.
///
/// A new detector starts with an empty wait-for graph. Stores send it new waits at once, and
/// existing ones when they notice the change. Thread-safe.
public final class DeadlockDetector {
  private final LongSupplier term;
  private final Clock clock;
  private long graphTerm;
  private @Nullable WaitForGraph graph;

  /// `term` supplies the term in which this store leads the first Region, or 0 if it does not.
  public DeadlockDetector(LongSupplier term, Clock clock) {
    this.term = term;
    this.clock = clock;
  }

  /// The wait-for graph; null if another store is the detector.
  synchronized @Nullable WaitForGraph graph() {
    long currentTerm = term.getAsLong();
    if (currentTerm != graphTerm) {
      graphTerm = currentTerm;
      graph = currentTerm == 0 ? null : new WaitForGraph(clock, WaiterManager.WAIT_TIMEOUT_MAX);
    }
    return graph;
  }
}
