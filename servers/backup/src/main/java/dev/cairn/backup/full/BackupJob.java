package dev.cairn.backup.full;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.OutageWait;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.StorageUnavailableException;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.store.Store;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs one [BackupSpec], Region by Region. Its state belongs to the worker's loop.
final class BackupJob {
  private static final long BUSY_BACKOFF_MILLIS = 200;
  private static final int LEASES_AHEAD = 32;

  private record Part(Region region, KeyRange range) {}

  /// An open storage, and how a snapshot is written to it.
  ///
  /// @param writer runs on the pool
  record Target(
      ExternalStorage storage, BiFunction<RegionSnapshot, Throttle, RangeOutcome> writer) {}

  private final FullBackupWorker.Dependencies dependencies;
  private final Loop loop;
  private final Loops.Pool pool;
  private final Store store;
  private final BackupSpec spec;
  private final BackupListener listener;
  private final Throttle throttle;
  private final AtomicReference<@Nullable ExternalStorage> openStorage = new AtomicReference<>();
  private final Deque<Part> waiting = new ArrayDeque<>();
  private int running;

  /// The last of [#waiting], whose leases have not been renewed.
  private final Deque<Part> unprepared = new ArrayDeque<>();

  private volatile boolean finished;

  BackupJob(
      FullBackupWorker.Dependencies dependencies,
      Loop loop,
      Loops.Pool pool,
      Store store,
      BackupSpec spec,
      BackupListener listener) {
    this.dependencies = dependencies;
    this.loop = loop;
    this.pool = pool;
    this.store = store;
    this.spec = spec;
    this.listener = listener;
    this.throttle =
        new Throttle(spec.bytesPerSecond(), dependencies.env().clock(), loop, listener::onProgress);
  }

  /// Checks the timestamp first, because one that is ahead of PD must not raise max_ts.
  void start(Function<OutageWait, Target> opener) {
    var limit = dependencies.maxTsLimit();
    if (limit.allows(spec.backupTs())) {
      open(opener);
      return;
    }
    var _ =
        limit
            .refresh()
            .whenComplete((_, failure) ->
                loop.execute(() -> {
                  if (failure != null) {
                    finishWith(
                        busy(KeyRange.ALL, "PD is unavailable to validate the backup timestamp"));
                  } else if (limit.allows(spec.backupTs())) {
                    open(opener);
                  } else {
                    finishWith(
                        new RangeOutcome.Failed(
                            "backup timestamp "
                                + Long.toUnsignedString(spec.backupTs())
                                + " is ahead of PD; use a timestamp from PD"));
                  }
                }));
  }

  private void open(Function<OutageWait, Target> opener) {
    Runnable task =
        () -> {
          try {
            var target = opener.apply(OutageWait.forJob(throttle::pause));
            openStorage.set(target.storage());
            loop.execute(() -> plan(target));
          } catch (CancellationException _) {
            loop.execute(this::finish);
          } catch (RuntimeException e) {
            var outcome = failed(e);
            loop.execute(() -> finishWith(outcome));
          }
        };
    if (!pool.tryExecute(task)) {
      finishWith(busy(KeyRange.ALL, "the backup queue is full"));
    }
  }

  private void plan(Target target) {
    for (var view : spec.anyReplica() ? store.replicaRegions() : store.leaderRegions()) {
      var region = view.region();
      spec.partsIn(region.range()).forEach(range -> waiting.add(new Part(region, range)));
    }
    if (!spec.anyReplica()) {
      waiting.stream().skip(FullBackupWorker.THREADS).forEach(unprepared::add);
    }
    startParts(target);
  }

  private void startParts(Target target) {
    int limit = Math.clamp(spec.concurrency(), 1, FullBackupWorker.THREADS);
    while (running < limit && !waiting.isEmpty() && !throttle.isCancelled()) {
      running++;
      startPart(waiting.remove(), target);
    }
    while (!unprepared.isEmpty() && waiting.size() - unprepared.size() < LEASES_AHEAD) {
      renewLease(unprepared.remove().region());
    }
    if (running == 0) {
      finish();
    }
  }

  /// The first read of an idle Region takes a round trip, which is longer than the backup of a
  /// small one.
  private void renewLease(Region region) {
    var context =
        new RegionContext(
            region.id(),
            store.id(),
            0,
            region.epoch(),
            0,
            ReadFrom.Leader.INSTANCE,
            DiskUsage.NORMAL);
    store.read(context, _ -> {});
  }

  private void startPart(Part part, Target target) {
    Consumer<RangeOutcome> done =
        outcome ->
            loop.execute(() -> {
              running--;
              report(outcome);
              startParts(target);
            });
    var request =
        new SnapshotRequest(
            store,
            dependencies.locks(),
            loop,
            spec,
            part.range(),
            snapshot -> {
              if (!pool.tryExecute(() -> done.accept(write(snapshot, target)))) {
                snapshot.close();
                done.accept(busy(part.range(), "the backup queue is full"));
              }
            },
            error -> done.accept(new RangeOutcome.Unavailable(part.range(), error)));
    request.send(part.region());
  }

  /// Runs on the pool.
  private RangeOutcome write(RegionSnapshot snapshot, Target target) {
    try (snapshot) {
      return target.writer().apply(snapshot, throttle);
    } catch (CancellationException _) {
      return busy(snapshot.range(), "the backup was cancelled");
    } catch (RuntimeException e) {
      // The removal of a replica deletes data under its snapshots, which looks like corruption.
      var removed = snapshot.view().confirm();
      return removed == null ? failed(e) : new RangeOutcome.Unavailable(snapshot.range(), removed);
    }
  }

  private RangeOutcome failed(RuntimeException e) {
    if (!(e instanceof StorageException || e instanceof RecordException)) {
      dependencies.onFailure().accept(e);
    }
    return new RangeOutcome.Failed(
        e.getMessage() == null ? e.toString() : e.getMessage(),
        e instanceof StorageUnavailableException);
  }

  static RangeOutcome busy(KeyRange range, String reason) {
    return new RangeOutcome.Unavailable(
        range, new RegionError.ServerBusy(reason, BUSY_BACKOFF_MILLIS));
  }

  private void report(RangeOutcome outcome) {
    if (!throttle.isCancelled()) {
      listener.onOutcome(outcome);
    }
    if (outcome instanceof RangeOutcome.Failed) {
      cancel();
    }
  }

  private void finishWith(RangeOutcome outcome) {
    report(outcome);
    finish();
  }

  private void finish() {
    closeStorage();
    finished = true;
    listener.onFinished();
  }

  /// Any thread.
  void cancel() {
    throttle.cancel();
  }

  /// Any thread.
  boolean isFinished() {
    return finished;
  }

  /// Any thread; idempotent.
  void closeStorage() {
    var storage = openStorage.getAndSet(null);
    if (storage != null) {
      storage.close();
    }
  }
}
