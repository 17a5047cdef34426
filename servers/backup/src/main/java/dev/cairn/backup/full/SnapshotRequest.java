package dev.cairn.backup.full;

import dev.cairn.backup.format.Position;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.store.Store;
import dev.cairn.store.message.ApplyObserver;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Gets a [RegionSnapshot] in the order of any transactional read: the leader grants the read,
/// max_ts is raised, the in-memory locks are collected, and then the snapshot is taken. For a
/// follower, the leader takes the first three steps when it is asked for a read index.
///
/// Exactly one of the two callbacks runs, on any thread.
final class SnapshotRequest {
  /// A peer that is being destroyed drops its messages without a response.
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Store store;
  private final ConcurrencyManager locks;
  private final Loop loop;
  private final long readTs;
  private final boolean anyReplica;
  private final KeyRange range;
  private final Consumer<RegionSnapshot> onSnapshot;
  private final Consumer<RegionError> onError;
  private final AtomicBoolean completed = new AtomicBoolean();

  SnapshotRequest(
      Store store,
      ConcurrencyManager locks,
      Loop loop,
      BackupSpec spec,
      KeyRange range,
      Consumer<RegionSnapshot> onSnapshot,
      Consumer<RegionError> onError) {
    this.store = store;
    this.locks = locks;
    this.loop = loop;
    this.readTs = spec.backupTs();
    this.anyReplica = spec.anyReplica();
    this.range = range;
    this.onSnapshot = onSnapshot;
    this.onError = onError;
  }

  void send(Region region) {
    loop.schedule(
        TIMEOUT,
        () ->
            fail(
                new RegionError.ReadIndexNotReady(
                    region.id(), "no snapshot within " + TIMEOUT.toSeconds() + " s")));
    ReadFrom from =
        anyReplica
            ? new ReadFrom.AnyReplica(new ReadIntent(readTs, List.of(range)))
            : ReadFrom.Leader.INSTANCE;
    var context =
        new RegionContext(region.id(), store.id(), 0, region.epoch(), 0, from, DiskUsage.NORMAL);
    store.read(
        context.at(readTs),
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> fail(error);
            case ReadOutcome.Granted(var view) ->
                loop.execute(() ->
                    store.observe(
                        region.id(), new Observer(view, locks.prepareSnapshotRead(readTs, range))));
          }
        });
  }

  private void fail(RegionError error) {
    if (completed.compareAndSet(false, true)) {
      onError.accept(error);
    }
  }

  /// Takes only the snapshot, and is never active.
  private final class Observer implements ApplyObserver {
    private final RegionView granted;
    private final NavigableMap<Key, Lock> memoryLocks;

    Observer(RegionView granted, NavigableMap<Key, Lock> memoryLocks) {
      this.granted = granted;
      this.memoryLocks = memoryLocks;
    }

    @Override
    public void onStart(RegionView view, long appliedIndex, Snapshot snapshot) {
      long version = view.region().epoch().version();
      var error =
          version == granted.region().epoch().version()
              ? granted.confirm()
              : new RegionError.EpochNotMatch(List.of(view.region()));
      if (error != null) {
        fail(error);
      }
      if (completed.compareAndSet(false, true)) {
        var position = Position.ofSnapshot(version, appliedIndex);
        onSnapshot.accept(new RegionSnapshot(view, range, position, snapshot, memoryLocks));
      } else {
        snapshot.close();
      }
    }

    @Override
    public void onRejected() {
      fail(new RegionError.RegionNotFound(granted.region().id()));
    }

    @Override
    public void onEntry(long index, List<List<Mutation>> writes, Reads reads) {}

    @Override
    public boolean isActive() {
      return false;
    }
  }
}
