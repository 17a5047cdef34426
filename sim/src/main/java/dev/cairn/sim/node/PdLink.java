package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.Buckets;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.driver.AskSplitResult;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.store.report.PdGateway;
import dev.cairn.store.report.PeerReport;
import dev.cairn.store.report.RegionBuckets;
import dev.cairn.store.report.RegionReport;
import dev.cairn.store.report.RegionScheduleCommand;
import dev.cairn.store.report.SplitRegionIds;
import dev.cairn.store.report.StoreReport;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A store's PD client over the simulated network.
final class PdLink implements PdGateway {
  private static final long PATIENCE_NANOS = 3_000_000_000L;
  private static final long PAUSE_NANOS = 1_000_000_000L;
  private static final int ANNOUNCEMENTS_MAX = 60;
  private static final int LOGICAL_BITS = 18;

  private final PdNodes pd;
  private final SimProcess process;
  private final Consumer<Runnable> loop;
  private final boolean hidesPending;
  private @Nullable CommandListener listener;
  private int lifeSeen;

  /// @param loop runs the callbacks for PD's responses
  PdLink(PdNodes pd, SimProcess process, Consumer<Runnable> loop, Mutation mutation) {
    this.hidesPending = mutation == Mutation.PENDING_HIDDEN;
    this.pd = pd;
    this.process = process;
    this.loop = loop;
  }

  private <T> void tell(Function<PdRoom, T> question, Consumer<T> answer) {
    pd.ask(process.machine(), question, found -> loop.accept(() -> answer.accept(found)));
  }

  private <T> T ask(Function<PdRoom, T> question) {
    var found = pd.await(process.machine(), question, PATIENCE_NANOS);
    if (found == null) {
      throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD does not answer");
    }
    return found;
  }

  /// Requests a timestamp; fails if PD does not respond in time.
  CompletableFuture<Long> timestamp() {
    var answer = new CompletableFuture<Long>();
    tell(
        room -> room.oracle().next(1),
        last -> answer.complete((last.physical() << LOGICAL_BITS) + last.logical()));
    process.after(
        PATIENCE_NANOS,
        () ->
            loop.accept(
                () -> answer.completeExceptionally(new TimeoutException("PD does not answer"))));
    return answer;
  }

  @Override
  public void storeHeartbeat(StoreReport report) {
    var stats =
        new StoreStats(
            report.capacityBytes(),
            report.availableBytes(),
            report.usedBytes(),
            report.regionCount(),
            report.startedWallMillis() / 1000,
            new StoreStats.Snapshots(
                report.sendingSnapshots(), report.receivingSnapshots(), report.applyingSnapshots()),
            report.busy(),
            report.slowScore(),
            false,
            StoreLoad.UNKNOWN);
    tell(
        room -> {
          room.driver().storeHeartbeat(report.store(), stats);
          return room.life();
        },
        this::seen);
  }

  /// Never needed: the simulator does not run unsafe recovery.
  @Override
  public void storeHeartbeat(StoreReport report, List<PeerReport> peers) {
    storeHeartbeat(report);
  }

  /// A new PD leader knows no Region leaders, so all Regions report again, as on a reconnect.
  private void seen(int life) {
    var told = listener;
    if (life != lifeSeen && told != null) {
      lifeSeen = life;
      told.onHeartbeatsRequested();
    }
  }

  @Override
  public void regionHeartbeat(RegionReport report) {
    var down =
        report.down().stream()
            .map(one -> new RegionInfo.DownPeer(one.peer(), one.downSeconds()))
            .toList();
    var info =
        new RegionInfo(
            report.region(),
            report.leader(),
            report.term(),
            hidesPending ? List.of() : report.pending(),
            down,
            new RegionInfo.Traffic(
                report.traffic().writtenBytes(),
                report.traffic().readBytes(),
                report.traffic().writes(),
                report.traffic().reads(),
                report.approximateBytes(),
                report.approximateKeys()));
    tell(
        room -> {
          room.regionHeartbeat(info);
          return room.life();
        },
        _ -> {});
  }

  @Override
  public void reportBuckets(RegionBuckets buckets) {
    tell(
        room -> {
          room.driver()
              .reportBuckets(new Buckets(buckets.region(), buckets.version(), buckets.keys()));
          return room.life();
        },
        _ -> {});
  }

  /// Delivers a command from PD.
  void order(RegionScheduleCommand order) {
    var told = listener;
    if (told != null) {
      told.onCommand(order);
    }
  }

  @Override
  public void setCommandListener(CommandListener newListener) {
    listener = newListener;
  }

  @Override
  public void getRegionAsync(long id, Consumer<Optional<Region>> answer) {
    tell(room -> known(room, id), answer);
  }

  @Override
  public void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> answer) {
    tell(
        room ->
            switch (room.driver().askSplit(region, count)) {
              case AskSplitResult.Allocated(var regions) ->
                  regions.stream().map(one -> new SplitRegionIds(one.id(), one.peers())).toList();
              case AskSplitResult.Refused _ -> List.<SplitRegionIds>of();
            },
        answer);
  }

  @Override
  public void reportSplit(List<Region> regions) {
    tell(
        room -> {
          var _ = room.driver().reportSplit(regions);
          return room.life();
        },
        _ -> {});
  }

  @Override
  public Optional<Region> region(long id) {
    return ask(room -> known(room, id));
  }

  private static Optional<Region> known(PdRoom room, long id) {
    return Optional.ofNullable(room.driver().region(id)).map(RegionInfo::region);
  }

  @Override
  public long clusterId() {
    return ask(room -> room.membership().clusterId());
  }

  @Override
  public long allocateId() {
    return ask(room -> room.ids().next());
  }

  @Override
  public boolean isBootstrapped() {
    return ask(room -> room.driver().isBootstrapped());
  }

  @Override
  public boolean bootstrap(long store, Region first) {
    return ask(room -> room.driver().bootstrap(describe(store), first))
        instanceof BootstrapOutcome.Done;
  }

  /// Whether the cluster still has a single Region, with a peer on this store.
  boolean mayDivide(long store) {
    return ask(room -> {
      var driver = room.driver();
      var first = driver.regionOf(Key.EMPTY);
      return driver.regionCount() == 1
          && first != null
          && first.region().range().equals(KeyRange.ALL)
          && first.region().peerOn(store) != null;
    });
  }

  boolean isTombstone(long store) {
    return ask(room -> isTombstone(room, store));
  }

  /// Asks asynchronously whether another store is a tombstone.
  void askRemoved(long store, Consumer<Boolean> answer) {
    tell(room -> isTombstone(room, store), answer);
  }

  private static boolean isTombstone(PdRoom room, long id) {
    return room.driver()
        .withCluster(cluster -> {
          var known = cluster.stores().getIncludingPurged(id);
          return known != null && known.condition() == StoreInfo.Condition.TOMBSTONE;
        });
  }

  @Override
  public void putStore(long store) {
    for (int attempt = 0; attempt < ANNOUNCEMENTS_MAX; attempt++) {
      switch (ask(room -> room.driver().putStore(describe(store)))) {
        case PutStoreResult.Accepted _ -> {
          return;
        }
        case PutStoreResult.AddressTaken _,
            PutStoreResult.DuplicateStoreId _,
            PutStoreResult.OwnerNeededForQuorum _,
            PutStoreResult.OwnerMayBeLeader _ ->
            process.machine().world().fiber().pause(PAUSE_NANOS);
        case PutStoreResult.IsTombstone _ ->
            throw new CairnException(ErrorCode.DATA_DIR_FOREIGN, "store " + store + " was removed");
        case PutStoreResult.Invalid(var reason) ->
            throw new CairnException(ErrorCode.REQUEST_FAILED, reason);
      }
    }
    throw new CairnException(ErrorCode.REQUEST_FAILED, "the address stays taken");
  }

  private StoreMeta describe(long store) {
    return new StoreMeta(
        store,
        process.machine().name() + ":20160",
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        0,
        StoreMeta.State.UP,
        false,
        0);
  }
}
