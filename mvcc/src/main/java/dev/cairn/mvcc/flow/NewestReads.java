package dev.cairn.mvcc.flow;

import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.MemoryLocks;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Syncs max_ts with PD once per Region term and range change. This store does not know the reads
/// that an earlier leader or another Region served for these keys, but a new PD timestamp is
/// greater than all of them. Thread-safe.
public final class NewestReads {
  /// Removed Regions leave entries behind, so at this size the map is cleared and Regions resync.
  private static final int KNOWN_MAX = 100_000;

  private final MemoryLocks memory;
  private final Supplier<CompletionStage<Long>> timestamps;
  private final Map<Long, Reign> known = new ConcurrentHashMap<>();

  /// `tso` gets a new timestamp from PD on each call.
  public NewestReads(MemoryLocks memory, Supplier<CompletionStage<Long>> timestamps) {
    this.memory = memory;
    this.timestamps = timestamps;
  }

  /// Whether max_ts covers all earlier reads of the Region.
  public boolean areKnown(RegionView view) {
    return Reign.of(view).equals(known.get(view.region().id()));
  }

  /// Raises max_ts to a new PD timestamp. `done` gets whether it succeeded, on a PD client thread.
  public void learn(RegionView view, Consumer<Boolean> done) {
    var reign = Reign.of(view);
    var _ =
        timestamps
            .get()
            .whenComplete((timestamp, failure) -> {
              if (failure == null) {
                memory.raise(timestamp);
                if (known.size() >= KNOWN_MAX) {
                  known.clear();
                }
                known.put(view.region().id(), reign);
              }
              done.accept(failure == null);
            });
  }
}
