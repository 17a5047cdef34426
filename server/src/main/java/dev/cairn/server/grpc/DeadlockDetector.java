package dev.cairn.server.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.mvcc.flow.LockWaits;
import dev.cairn.mvcc.flow.WaitGraph;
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
  private @Nullable WaitGraph graph;

  /// `term` supplies the term in which this store leads the first Region, or 0 if it does not.
  public DeadlockDetector(LongSupplier term, Clock clock) {
    this.term = term;
    this.clock = clock;
  }

  /// The wait-for graph; null if another store is the detector.
  synchronized @Nullable WaitGraph graph() {
    long now = term.getAsLong();
    if (now != graphTerm) {
      graphTerm = now;
      graph = now == 0 ? null : new WaitGraph(clock, LockWaits.PATIENCE_MAX);
    }
    return graph;
  }
}
