package dev.cairn.backup.log;

import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.resolved.LockFilter;
import dev.cairn.mvcc.resolved.ResolvedTsRound;
import dev.cairn.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/// Computes the checkpoints of Regions, by a [ResolvedTsRound]. Every commit up to a checkpoint has
/// been applied, and so buffered.
///
/// Thread-safe.
final class CheckpointResolver {
  /// Limits the read index requests that wait at a time.
  private static final int REGIONS_AT_ONCE = 256;

  private final Store store;
  private final ConcurrencyManager locks;
  private final PairClassifier classifier;
  private final Executor pool;

  /// @param isComplete whether a checkpoint holds, given the Region as it was read
  /// @param passedTxns prepares the log for the transactions that the checkpoint may pass, and
  ///   returns their start ts
  private record Target(
      Region region, Predicate<Region> isComplete, Function<Reads, Set<Long>> passedTxns) {}

  /// @param pool reads the engine
  CheckpointResolver(Store store, ConcurrencyManager locks, RawFormat format, Executor pool) {
    this.store = store;
    this.locks = locks;
    this.classifier = new PairClassifier(format);
    this.pool = pool;
  }

  /// Leaves out the Regions that this store cannot read as their leader now.
  ///
  /// @param damagedTxns their locks are buffered as lost versions, and hold no checkpoint
  /// @param now a new timestamp from PD
  CompletableFuture<List<RegionCheckpoint>> resolve(
      List<Subscription> subscriptions, Set<Long> damagedTxns, long now) {
    return resolveAll(
        subscriptions.stream()
            .map(subscription ->
                new Target(
                    subscription.region(),
                    subscription::isComplete,
                    reads -> subscription.recordAsLost(damagedTxns, reads)))
            .toList(),
        now);
  }

  /// The checkpoint that any later snapshot of `region` reaches; empty if it cannot be read now.
  CompletableFuture<Optional<RegionCheckpoint>> resolve(Region region, long now) {
    return resolveAll(List.of(new Target(region, _ -> true, _ -> Set.of())), now)
        .thenApply(checkpoints -> checkpoints.stream().findFirst());
  }

  private CompletableFuture<List<RegionCheckpoint>> resolveAll(List<Target> targets, long now) {
    var round = ResolvedTsRound.begin(locks, now, LockFilter.PREWRITES);
    var checkpoints = new ArrayList<RegionCheckpoint>();
    var done = CompletableFuture.<List<RegionCheckpoint>>completedFuture(checkpoints);
    for (int from = 0; from < targets.size(); from += REGIONS_AT_ONCE) {
      var some = targets.subList(from, Math.min(targets.size(), from + REGIONS_AT_ONCE));
      done = done.thenCompose(_ -> resolveInto(checkpoints, some, round));
    }
    return done;
  }

  private CompletableFuture<List<RegionCheckpoint>> resolveInto(
      List<RegionCheckpoint> checkpoints, List<Target> some, ResolvedTsRound round) {
    var reads = some.stream().map(this::readAsLeader).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(
            _ -> {
              for (int i = 0; i < some.size(); i++) {
                if (reads.get(i).resultNow() instanceof ReadOutcome.Granted(var view)) {
                  long ts = resolvedTs(round, view, some.get(i));
                  if (ts != 0
                      && view.confirm() == null
                      && some.get(i).isComplete().test(view.region())) {
                    checkpoints.add(new RegionCheckpoint(view.region(), ts));
                  }
                }
              }
              return checkpoints;
            },
            pool);
  }

  private CompletableFuture<ReadOutcome> readAsLeader(Target target) {
    var region = target.region();
    var outcome = new CompletableFuture<ReadOutcome>();
    store.read(
        new RegionContext(region.id(), store.id(), 0, region.epoch(), 0, false), outcome::complete);
    return outcome;
  }

  /// Returns 0 if a data file is corrupt.
  private long resolvedTs(ResolvedTsRound round, RegionView view, Target target) {
    var range = view.region().range();
    try {
      var passed = target.passedTxns().apply(view.reads());
      return round.readMemoryLocks(range).resolve(range, view.reads(), classifier, passed);
    } catch (CorruptDataException _) {
      return 0;
    }
  }
}
