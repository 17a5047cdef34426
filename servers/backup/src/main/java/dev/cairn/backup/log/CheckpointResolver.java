package dev.cairn.backup.log;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Computes the resolved ts of Regions.
///
/// This is a transactional read at a new timestamp: update max_ts, confirm leadership, then check
/// the in-memory locks and the engine's. Every transaction without a lock by then has either been
/// applied, and so buffered, or will commit after that timestamp.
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
  private record Target(Region region, Predicate<Region> isComplete) {}

  /// @param pool reads the engine
  CheckpointResolver(Store store, ConcurrencyManager locks, RawFormat format, Executor pool) {
    this.store = store;
    this.locks = locks;
    this.classifier = new PairClassifier(format);
    this.pool = pool;
  }

  /// Leaves out the Regions that this store cannot read as their leader now.
  ///
  /// @param now a new timestamp from PD
  CompletableFuture<List<RegionCheckpoint>> resolve(List<Subscription> subscriptions, long now) {
    return resolveAll(
        subscriptions.stream()
            .map(subscription -> new Target(subscription.region(), subscription::isComplete))
            .toList(),
        now);
  }

  /// The checkpoint that any later snapshot of `region` reaches; empty if it cannot be read now.
  CompletableFuture<Optional<RegionCheckpoint>> resolve(Region region, long now) {
    return resolveAll(List.of(new Target(region, _ -> true)), now)
        .thenApply(checkpoints -> checkpoints.stream().findFirst());
  }

  private CompletableFuture<List<RegionCheckpoint>> resolveAll(List<Target> targets, long now) {
    locks.updateMaxTs(now);
    var checkpoints = new ArrayList<RegionCheckpoint>();
    var done = CompletableFuture.<List<RegionCheckpoint>>completedFuture(checkpoints);
    for (int from = 0; from < targets.size(); from += REGIONS_AT_ONCE) {
      var some = targets.subList(from, Math.min(targets.size(), from + REGIONS_AT_ONCE));
      done = done.thenCompose(_ -> resolveInto(checkpoints, some, now));
    }
    return done;
  }

  private CompletableFuture<List<RegionCheckpoint>> resolveInto(
      List<RegionCheckpoint> checkpoints, List<Target> some, long now) {
    var reads = some.stream().map(this::readAsLeader).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(
            _ -> {
              for (int i = 0; i < some.size(); i++) {
                if (reads.get(i).resultNow() instanceof ReadOutcome.Granted(var view)) {
                  long ts = oldestLockOr(now, view);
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

  /// Returns 0 if the locks cannot be read.
  private long oldestLockOr(long now, RegionView view) {
    var range = view.region().range();
    long ts = now;
    for (var lock : locks.scanLocks(range).values()) {
      ts = limit(ts, lock);
    }
    try (var cursor = view.reads().cursor(ColumnFamily.LOCK, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        if (classifier.hasTxnShape(ColumnFamily.LOCK, cursor.key())) {
          for (var holder : Lock.decode(Key.of(cursor.key()), cursor.value()).holders()) {
            ts = limit(ts, holder);
          }
        }
      }
    } catch (CorruptDataException _) {
      return 0;
    }
    return ts;
  }

  /// A transaction commits after its start ts. A pessimistic lock does not count, since the commit
  /// ts is chosen after prewrite has replaced it.
  private static long limit(long ts, Lock lock) {
    return lock.isPessimistic() || Timestamps.isAfter(lock.startTs(), ts) ? ts : lock.startTs();
  }
}
