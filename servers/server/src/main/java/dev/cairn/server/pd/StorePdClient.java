package dev.cairn.server.pd;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemLoad;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.rpc.placement.BucketReports;
import dev.cairn.rpc.placement.FormatFields;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdRefusedException;
import dev.cairn.rpc.placement.RegionHeartbeats;
import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionReport;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.pd.SplitRegionIds;
import dev.cairn.store.pd.StoreFlow;
import dev.cairn.store.pd.StoreReport;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.cairnpb.StoreActivity;
import kvproto.metapb.Buckets;
import kvproto.metapb.Store;
import kvproto.pdpb.CheckPolicy;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.PeerStat;
import kvproto.pdpb.PeerStats;
import kvproto.pdpb.RecordPair;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import kvproto.pdpb.ReportBucketsRequest;
import kvproto.pdpb.SplitRegion;
import kvproto.pdpb.StoreStats;
import kvproto.pdpb.TimeInterval;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements the store's [PdGateway] interface with a [PdClient].
///
/// Thread-safe.
public final class StorePdClient implements PdGateway {
  private static final Logger log = LoggerFactory.getLogger(StorePdClient.class);

  private static final long NANOS_PER_MICRO = 1_000;

  /// What a batch of Raft messages may hold besides its largest entry.
  private static final long BATCH_OVERHEAD_BYTES = 2L << 20;

  private final PdClient pd;
  private final PdClientMetrics metrics;
  private final Store self;
  private final PutStoreRetrier registration;
  private final PdHeartbeatStatus heartbeatStatus;
  private final StoreFormat format;
  private final Supplier<RequestCounts> requests;
  private final Consumer<StoreStats.Builder> extensionFields;
  private final Supplier<StoreActivity> activity;
  private final Clock clock;
  private final long startedNanos;
  private final AtomicBoolean heartbeatFailing = new AtomicBoolean();
  private volatile @Nullable RegionHeartbeats heartbeats;
  private volatile @Nullable CommandListener commandListener;
  private volatile SystemLoad lastLoad = new SystemLoad(0, 0, 0);
  private volatile long entryBytesMax = Long.MAX_VALUE;
  private @Nullable BucketReports bucketReports;

  /// Acts for the store described by `self`, whose id is filled in later. `heartbeatStatus` is
  /// notified of each accepted heartbeat.
  public StorePdClient(
      PdClient pd,
      PdClientMetrics metrics,
      Store self,
      Env env,
      PdHeartbeatStatus heartbeatStatus,
      StoreFormat format,
      Supplier<RequestCounts> requests,
      Consumer<StoreStats.Builder> extensionFields,
      Supplier<StoreActivity> activity) {
    this.activity = activity;
    this.extensionFields = extensionFields;
    this.requests = requests;
    this.clock = env.clock();
    this.startedNanos = clock.monotonicNanos();
    this.pd = pd;
    this.metrics = metrics;
    this.heartbeatStatus = heartbeatStatus;
    this.format = format;
    this.self = self.toBuilder().setStartTimestamp(env.clock().wallMillis() / 1000).build();
    this.registration = new PutStoreRetrier(env, pd);
  }

  @Override
  public void storeHeartbeat(StoreReport report) {
    heartbeat(report, null);
  }

  @Override
  public void storeHeartbeat(StoreReport report, List<PeerReport> peers) {
    heartbeat(report, UnsafeRecoveryCodec.toProto(peers));
  }

  private void heartbeat(StoreReport report, kvproto.pdpb.@Nullable StoreReport peers) {
    var load = machineLoad();
    var levels = format.report();
    var stats =
        StoreStats.newBuilder()
            .addCpuUsages(pair("machine", load.cpuPercent()))
            .setTotalMemory(load.totalMemory())
            .setUsedMemory(load.usedMemory())
            .addOpLatencies(pair("commit", report.writeLatency().toNanos() / NANOS_PER_MICRO))
            .setStoreId(report.store())
            .setRegionCount(report.regionCount())
            .setCapacity(report.capacityBytes())
            .setAvailable(report.availableBytes())
            .setUsedSize(report.usedBytes())
            .setSendingSnapCount(report.sendingSnapshots())
            .setReceivingSnapCount(report.receivingSnapshots())
            .setApplyingSnapCount(report.applyingSnapshots())
            .setStartTime((int) (report.startedWallMillis() / 1000))
            .setIsBusy(report.busy())
            .setIsStopping(report.stopping())
            .setSlowScore(report.slowScore())
            .addAllDamagedRegionsId(report.damagedRegions())
            .addAllPeerStats(report.flow().busiest().stream().map(StorePdClient::toProto).toList())
            .setCairnSupportedLevel(levels.supported().number())
            .setCairnMarkedLevel(levels.marked().number())
            .setCairnMessageLimit(self.getCairnMessageLimit())
            .setCairnActivity(activity.get());
    if (self.hasCairnRawFormat()) {
      stats.setCairnRawFormat(self.getCairnRawFormat());
    }
    addRequestTotals(stats, report.flow());
    extensionFields.accept(stats);
    var _ =
        pd.storeHeartbeat(stats.build(), peers)
            .whenComplete((response, failure) -> {
              var listener = commandListener;
              if (onHeartbeatResult(failure) && listener != null) {
                listener.onStoreRemoved();
              }
              if (response != null) {
                long required = response.getCairnRequiredLevel();
                format.onHeartbeat(
                    FormatFields.cluster(required, response.getCairnActiveLevel()),
                    FormatFields.target(response.getCairnTargetLevel(), required));
                updateEntryLimit(response.hasCairnMessageLimit(), response.getCairnMessageLimit());
              }
              if (response != null && response.hasRecoveryPlan() && listener != null) {
                listener.onRecoveryPlan(UnsafeRecoveryCodec.fromProto(response.getRecoveryPlan()));
              }
            });
  }

  private void updateEntryLimit(boolean hasLimit, long messageLimit) {
    entryBytesMax = hasLimit ? messageLimit - BATCH_OVERHEAD_BYTES : Long.MAX_VALUE;
  }

  @Override
  public FormatLevel formatLevel() {
    return format.active();
  }

  @Override
  public long entryBytesMax() {
    return entryBytesMax;
  }

  private void addRequestTotals(StoreStats.Builder stats, StoreFlow flow) {
    RequestCounts counts;
    try {
      counts = requests.get();
    } catch (IllegalStateException busy) {
      // The histogram gave up waiting for a stalled thread. The next totals include these.
      return;
    }
    new RequestTotals(
            TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedNanos),
            flow.totalReadBytes(),
            flow.totalWrittenBytes(),
            counts.reads(),
            counts.writes())
        .addTo(stats);
  }

  private static PeerStat toProto(StoreFlow.RegionFlow flow) {
    return PeerStat.newBuilder()
        .setRegionId(flow.region())
        .setReadKeys(flow.reads())
        .setReadBytes(flow.readBytes())
        .setWrittenKeys(flow.writes())
        .setWrittenBytes(flow.writtenBytes())
        .build();
  }

  /// Returns the previous value if the load cannot be read, so that a store out of file descriptors
  /// keeps serving.
  private SystemLoad machineLoad() {
    try {
      lastLoad = SystemLoad.read();
    } catch (UncheckedIOException unreadable) {
      log.atWarn()
          .addKeyValue("reason", unreadable.getCause())
          .log("cannot read the machine's load; reporting the previous value to PD");
    }
    return lastLoad;
  }

  private static RecordPair pair(String key, long value) {
    return RecordPair.newBuilder().setKey(key).setValue(value).build();
  }

  /// Logs changes of the heartbeat status, and returns whether PD says that this store is a
  /// tombstone.
  private boolean onHeartbeatResult(@Nullable Throwable failure) {
    boolean removed =
        failure instanceof PdRefusedException refused
            && refused.type() == ErrorType.STORE_TOMBSTONE;
    if (removed && heartbeatFailing.compareAndSet(false, true)) {
      log.atWarn()
          .log(
              "this store was removed from the cluster: stop it; its data directory can be"
                  + " deleted");
    } else if (failure != null && heartbeatFailing.compareAndSet(false, true)) {
      log.atWarn()
          .addKeyValue("reason", failure.getMessage())
          .log("store heartbeat to PD failed; the store keeps serving and retries");
    } else if (failure == null && heartbeatFailing.compareAndSet(true, false)) {
      log.atInfo().log("store heartbeat to PD succeeds again");
    }
    if (failure == null) {
      heartbeatStatus.onHeartbeatAccepted();
    }
    return removed;
  }

  @Override
  public void regionHeartbeat(RegionReport report) {
    var stream = heartbeats;
    if (stream == null) {
      return;
    }
    var request =
        RegionHeartbeatRequest.newBuilder()
            .setRegion(RegionCodec.toProto(report.region()))
            .setLeader(RegionCodec.toProto(report.leader()))
            .setTerm(report.term())
            .setApproximateSize(report.approximateBytes())
            .setApproximateKvSize(report.approximateBytes())
            .setApproximateKeys(report.approximateKeys())
            .setBytesWritten(report.traffic().writtenBytes())
            .setKeysWritten(report.traffic().writes())
            .setBytesRead(report.traffic().readBytes())
            .setKeysRead(report.traffic().reads())
            .setInterval(
                TimeInterval.newBuilder()
                    .setStartTimestamp(report.traffic().sinceMillis() / 1000)
                    .setEndTimestamp(report.traffic().untilMillis() / 1000));
    for (var down : report.down()) {
      request.addDownPeers(
          PeerStats.newBuilder()
              .setPeer(RegionCodec.toProto(down.peer()))
              .setDownSeconds(down.downSeconds()));
    }
    report.pending().forEach(peer -> request.addPendingPeers(RegionCodec.toProto(peer)));
    stream.report(request.build());
    metrics.onRegionHeartbeat();
  }

  @Override
  public void reportBuckets(RegionBuckets buckets) {
    var wire =
        Buckets.newBuilder()
            .setRegionId(buckets.region())
            .setVersion(buckets.version())
            .addAllKeys(
                buckets.keys().stream()
                    .map(key -> UnsafeByteOperations.unsafeWrap(key.bytes()))
                    .toList());
    bucketReports().report(ReportBucketsRequest.newBuilder().setBuckets(wire).build());
  }

  /// Opens the stream on first use, because most clusters have no buckets.
  private synchronized BucketReports bucketReports() {
    var stream = bucketReports;
    if (stream == null) {
      stream = pd.bucketReports();
      bucketReports = stream;
    }
    return stream;
  }

  @Override
  public void setCommandListener(CommandListener listener) {
    commandListener = listener;
    heartbeats =
        pd.regionHeartbeats(
            new RegionHeartbeats.Listener() {
              @Override
              public void onOperatorStep(RegionHeartbeatResponse command) {
                var decoded = decode(command);
                if (decoded != null) {
                  metrics.onCommand(decoded);
                  listener.onCommand(decoded);
                }
              }

              @Override
              public void opened() {
                listener.onHeartbeatsRequested();
              }
            });
  }

  private static @Nullable RegionScheduleCommand decode(RegionHeartbeatResponse command) {
    long region = command.getRegionId();
    Epoch epoch = RegionCodec.fromProto(command.getRegionEpoch());
    if (command.hasTransferLeader()) {
      return new RegionScheduleCommand.TransferLeader(
          region, epoch, RegionCodec.fromProto(command.getTransferLeader().getPeer()));
    }
    if (command.hasMerge()) {
      return new RegionScheduleCommand.Merge(
          region, epoch, RegionCodec.fromProto(command.getMerge().getTarget()));
    }
    List<kvproto.pdpb.ChangePeer> changes =
        command.hasChangePeerV2()
            ? command.getChangePeerV2().getChangesList()
            : command.hasChangePeer() ? List.of(command.getChangePeer()) : List.of();
    if (changes.isEmpty()) {
      // Other commands are ignored; PD resends those that it still needs.
      return command.hasSplitRegion() ? decodeSplit(region, epoch, command.getSplitRegion()) : null;
    }
    var decoded = new ArrayList<ChangePeers.PeerChange>();
    for (var change : changes) {
      var peer = change.getPeer();
      var kind =
          switch (change.getChangeType()) {
            case AddNode -> ChangePeers.Kind.ADD_VOTER;
            case AddLearnerNode -> ChangePeers.Kind.ADD_LEARNER;
            case RemoveNode -> ChangePeers.Kind.REMOVE;
            case UNRECOGNIZED -> null;
          };
      if (kind == null) {
        return null;
      }
      decoded.add(new ChangePeers.PeerChange(kind, peer.getId(), peer.getStoreId()));
    }
    return new RegionScheduleCommand.ConfChange(region, epoch, decoded);
  }

  private static @Nullable RegionScheduleCommand decodeSplit(
      long region, Epoch epoch, SplitRegion command) {
    boolean useKeys = command.getPolicy() == CheckPolicy.USEKEY;
    if (useKeys && command.getKeysList().isEmpty()) {
      return null;
    }
    // Without keys, the engine's estimate of the middle is good enough and needs no scan.
    var keys =
        useKeys
            ? command.getKeysList().stream().map(key -> Key.of(key.toByteArray())).toList()
            : List.<Key>of();
    return new RegionScheduleCommand.Split(region, epoch, keys);
  }

  @Override
  public void getRegionAsync(long id, Consumer<Optional<Region>> callback) {
    var _ =
        pd.region(id)
            .thenAccept(found ->
                callback.accept(found.map(item -> RegionCodec.fromProto(item.getRegion()))));
  }

  @Override
  public void askSplit(Region region, int count, Consumer<List<SplitRegionIds>> callback) {
    var _ =
        pd.askSplit(RegionCodec.toProto(region), count)
            .handle((ids, failure) -> {
              if (failure != null) {
                log.atInfo()
                    .addKeyValue("region", region.id())
                    .addKeyValue("reason", failure.getMessage())
                    .log("cannot allocate ids for a split from PD; skipping the split");
                callback.accept(List.of());
              } else {
                callback.accept(
                    ids.stream()
                        .map(item ->
                            new SplitRegionIds(item.getNewRegionId(), item.getNewPeerIdsList()))
                        .toList());
              }
              return null;
            });
  }

  @Override
  public void reportSplit(List<Region> regions) {
    // If this report is lost, the Regions' next heartbeats carry the same information.
    var _ = pd.reportSplit(regions.stream().map(RegionCodec::toProto).toList());
  }

  @Override
  public Optional<Region> region(long id) {
    return PdClient.await(pd.region(id)).map(found -> RegionCodec.fromProto(found.getRegion()));
  }

  @Override
  public long clusterId() {
    return PdClient.await(pd.clusterId());
  }

  @Override
  public long allocateId() {
    return PdClient.await(pd.allocateId());
  }

  @Override
  public boolean isBootstrapped() {
    return PdClient.await(pd.isBootstrapped());
  }

  @Override
  public boolean bootstrap(long store, Region first) {
    return PdClient.await(
        pd.bootstrap(self.toBuilder().setId(store).build(), RegionCodec.toProto(first)));
  }

  /// The record that the store registers with.
  public Store describe(long store) {
    return self.toBuilder().setId(store).build();
  }

  /// Registers this store with PD.
  public void putStore(long store) {
    var levels = format.report();
    var described =
        self.toBuilder()
            .setId(store)
            .setCairnSupportedLevel(levels.supported().number())
            .setCairnMarkedLevel(levels.marked().number());
    var response = registration.putStore(described.build());
    long required = response.getCairnRequiredLevel();
    format.onRegistered(
        FormatFields.cluster(required, response.getCairnActiveLevel()),
        FormatFields.target(response.getCairnTargetLevel(), required));
    updateEntryLimit(response.hasCairnMessageLimit(), response.getCairnMessageLimit());
  }
}
