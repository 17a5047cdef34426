package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.TikvVersion;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.Buckets;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.schedule.driver.AskSplitResult;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionReport;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.pd.StoreReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A store's PD client over the simulated network.
final class SimPdClient implements PdGateway {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;
  private static final long RETRY_NANOS = 1_000_000_000L;
  private static final int PUT_STORE_ATTEMPTS_MAX = 60;

  private final SimPdCluster pd;
  private final SimProcess process;
  private final Consumer<Runnable> loop;
  private final boolean hidesPending;
  private @Nullable CommandListener listener;
  private int lastPdTerm;

  /// @param loop runs the callbacks for PD's responses
  SimPdClient(SimPdCluster pd, SimProcess process, Consumer<Runnable> loop, Mutant mutant) {
    this.hidesPending = mutant == Mutant.PENDING_HIDDEN;
    this.pd = pd;
    this.process = process;
    this.loop = loop;
  }

  private <T> void callAsync(Function<SimPdServices, T> request, Consumer<T> callback) {
    pd.call(process.machine(), request, response -> loop.accept(() -> callback.accept(response)));
  }

  private <T> T call(Function<SimPdServices, T> request) {
    var response = pd.callAndWait(process.machine(), request, TIMEOUT_NANOS);
    if (response == null) {
      throw new CairnException(ErrorCode.PD_UNREACHABLE, "PD does not answer");
    }
    return response;
  }

  /// Runs `task` where the callbacks for PD's responses run.
  void execute(Runnable task) {
    loop.accept(task);
  }

  /// Requests a timestamp; fails if PD does not respond in time.
  CompletableFuture<Long> timestamp() {
    return request(services -> services.oracle().next(1));
  }

  /// Sends any request; fails if PD does not respond in time.
  <T> CompletableFuture<T> request(Function<SimPdServices, T> request) {
    var future = new CompletableFuture<T>();
    callAsync(request, future::complete);
    process.after(
        TIMEOUT_NANOS,
        () ->
            loop.accept(
                () -> future.completeExceptionally(new TimeoutException("PD does not answer"))));
    return future;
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
            report.stopping(),
            StoreLoad.UNKNOWN,
            Set.copyOf(report.damagedRegions()));
    callAsync(
        services -> {
          services.driver().storeHeartbeat(report.store(), stats, null);
          return services.term();
        },
        this::onPdTerm);
  }

  /// Never needed: the simulator does not run unsafe recovery.
  @Override
  public void storeHeartbeat(StoreReport report, List<PeerReport> peers) {
    storeHeartbeat(report);
  }

  /// A new PD leader knows no Region leaders, so all Regions report again, as on a reconnect.
  private void onPdTerm(int pdTerm) {
    var current = listener;
    if (pdTerm != lastPdTerm && current != null) {
      lastPdTerm = pdTerm;
      current.onHeartbeatsRequested();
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
    callAsync(
        services -> {
          services.regionHeartbeat(info);
          return services.term();
        },
        _ -> {});
  }

  @Override
  public void reportBuckets(RegionBuckets buckets) {
    callAsync(
        services -> {
          services
              .driver()
              .reportBuckets(new Buckets(buckets.region(), buckets.version(), buckets.keys()));
          return services.term();
        },
        _ -> {});
  }

  /// Delivers a command from PD.
  void deliverCommand(RegionScheduleCommand order) {
    var current = listener;
    if (current != null) {
      current.onCommand(order);
    }
  }

  @Override
  public void setCommandListener(CommandListener newListener) {
    listener = newListener;
  }

  @Override
  public void getRegionAsync(long id, Consumer<Optional<Region>> callback) {
    callAsync(services -> findRegion(services, id), callback);
  }

  @Override
  public void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> callback) {
    callAsync(
        services ->
            switch (services.driver().askSplit(region, count)) {
              case AskSplitResult.Allocated(var regions) ->
                  regions.stream().map(one -> new SplitRegionIds(one.id(), one.peers())).toList();
              case AskSplitResult.Refused _ -> List.<SplitRegionIds>of();
            },
        callback);
  }

  @Override
  public void reportSplit(List<Region> regions) {
    callAsync(
        services -> {
          var _ = services.driver().reportSplit(regions);
          return services.term();
        },
        _ -> {});
  }

  @Override
  public Optional<Region> region(long id) {
    return call(services -> findRegion(services, id));
  }

  private static Optional<Region> findRegion(SimPdServices services, long id) {
    return Optional.ofNullable(services.driver().region(id)).map(RegionInfo::region);
  }

  @Override
  public FormatLevel formatLevel() {
    return FormatLevel.SUPPORTED;
  }

  @Override
  public long clusterId() {
    return call(services -> services.membership().clusterId());
  }

  @Override
  public long allocateId() {
    return call(services -> services.ids().next());
  }

  @Override
  public boolean isBootstrapped() {
    return call(services -> services.driver().isBootstrapped());
  }

  @Override
  public boolean bootstrap(long store, Region first) {
    return call(
            services -> services.driver().bootstrap(storeMeta(store), first, StoreSettings.UNKNOWN))
        instanceof BootstrapOutcome.Done;
  }

  /// Whether the cluster still has a single Region, with a peer on this store.
  boolean canPreSplit(long store) {
    return call(services -> {
      var driver = services.driver();
      var first = driver.regionOf(Key.EMPTY);
      return driver.regionCount() == 1
          && first != null
          && first.region().range().equals(KeyRange.ALL)
          && first.region().peerOn(store) != null;
    });
  }

  boolean isTombstone(long store) {
    return call(services -> isTombstone(services, store));
  }

  /// Asks asynchronously whether another store is a tombstone.
  void checkTombstone(long store, Consumer<Boolean> callback) {
    callAsync(services -> isTombstone(services, store), callback);
  }

  private static boolean isTombstone(SimPdServices services, long id) {
    return services
        .driver()
        .withCluster(cluster -> {
          var known = cluster.stores().getIncludingPurged(id);
          return known != null && known.condition() == StoreInfo.Condition.TOMBSTONE;
        });
  }

  /// Registers this store with PD.
  public void putStore(long store) {
    for (int attempt = 0; attempt < PUT_STORE_ATTEMPTS_MAX; attempt++) {
      switch (call(
          services -> services.driver().putStore(storeMeta(store), StoreSettings.UNKNOWN))) {
        case PutStoreResult.Accepted _ -> {
          return;
        }
        case PutStoreResult.AddressTaken _,
            PutStoreResult.DuplicateStoreId _,
            PutStoreResult.OwnerNeededForQuorum _,
            PutStoreResult.FormatUnknown _,
            PutStoreResult.OwnerMayBeLeader _ ->
            process.machine().world().fiber().sleep(RETRY_NANOS);
        case PutStoreResult.IsTombstone _ ->
            throw new CairnException(ErrorCode.DATA_DIR_FOREIGN, "store " + store + " was removed");
        case PutStoreResult.FormatMismatch(var reason) ->
            throw new CairnException(ErrorCode.CONFIG_INVALID, reason);
        case PutStoreResult.Invalid(var reason) ->
            throw new CairnException(ErrorCode.REQUEST_FAILED, reason);
      }
    }
    throw new CairnException(ErrorCode.REQUEST_FAILED, "the address stays taken");
  }

  private StoreMeta storeMeta(long store) {
    return new StoreMeta(
        store,
        process.machine().name() + ":20160",
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build(TikvVersion.REPORTED, "", ""),
        List.of(),
        0,
        StoreMeta.State.UP,
        false,
        0);
  }
}
