package dev.cairn.pd.api.grpc;

import dev.cairn.base.format.RollingUpgrade;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.metadata.format.FormatRefusedException;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.rpc.placement.FormatFields;
import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.rpc.placement.StoreLookup;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import kvproto.metapb.NodeState;
import kvproto.metapb.Store;
import kvproto.pdpb.AllocIDRequest;
import kvproto.pdpb.AllocIDResponse;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.BootstrapResponse;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetStoreRequest;
import kvproto.pdpb.GetStoreResponse;
import kvproto.pdpb.IsBootstrappedResponse;
import kvproto.pdpb.PutStoreRequest;
import kvproto.pdpb.PutStoreResponse;
import kvproto.pdpb.ReportMinResolvedTsRequest;
import kvproto.pdpb.ReportMinResolvedTsResponse;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.StoreHeartbeatRequest;
import kvproto.pdpb.StoreHeartbeatResponse;
import kvproto.pdpb.StoreStats;

/// Handles the bootstrap, id allocation and store RPCs.
record StoreHandler(
    RpcDispatcher dispatcher,
    PlacementDriver driver,
    IdAllocator ids,
    String version,
    FormatCoordinator formats,
    List<HeartbeatListener> listeners) {
  private static final int IDS_MAX = 100_000;

  BootstrapResponse bootstrap(BootstrapRequest request) {
    var outcome =
        driver.bootstrap(
            MetapbCodec.fromProto(request.getStore()),
            MetapbCodec.fromProto(request.getRegion()),
            settings(request.getStore()));
    ResponseHeader header =
        switch (outcome) {
          case BootstrapOutcome.Done _ -> dispatcher.okHeader();
          case BootstrapOutcome.AlreadyBootstrapped _ ->
              dispatcher.errorHeader(
                  ErrorType.ALREADY_BOOTSTRAPPED, "cluster is already bootstrapped");
          case BootstrapOutcome.Invalid invalid ->
              throw Status.INVALID_ARGUMENT.withDescription(invalid.reason()).asRuntimeException();
        };
    return BootstrapResponse.newBuilder().setHeader(header).build();
  }

  IsBootstrappedResponse isBootstrapped() {
    return IsBootstrappedResponse.newBuilder()
        .setHeader(dispatcher.okHeader())
        .setBootstrapped(driver.isBootstrapped())
        .setCairnIsApiV2(driver.isApiV2())
        .build();
  }

  AllocIDResponse allocId(AllocIDRequest request) {
    // Older clients send no count and expect one id.
    int count = Math.max(1, request.getCount());
    if (count > IDS_MAX) {
      throw new IllegalArgumentException("id count must not exceed " + IDS_MAX + ", got " + count);
    }
    // The response carries the last id of the batch.
    long last = ids.next(count) + count - 1;
    return AllocIDResponse.newBuilder()
        .setHeader(dispatcher.okHeader())
        .setId(last)
        .setCount(count)
        .build();
  }

  GetStoreResponse get(GetStoreRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    if (header.hasError()) {
      return GetStoreResponse.newBuilder().setHeader(header).build();
    }
    long id = request.getStoreId();
    var store = driver.store(id);
    if (store == null) {
      // Clients match the text up to "not found"; the trailer lets other stores stop retrying.
      boolean purged = driver.isPurged(id);
      var trailers = new Metadata();
      if (purged) {
        trailers.put(StoreLookup.Tombstone.TRAILER, "true");
      }
      throw Status.UNKNOWN
          .withDescription(
              "invalid store ID "
                  + Long.toUnsignedString(id)
                  + ", not found"
                  + (purged ? ": removed (tombstone)" : ""))
          .asRuntimeException(trailers);
    }
    return GetStoreResponse.newBuilder()
        .setHeader(header)
        .setStore(MetapbCodec.toProto(store.meta()))
        .setStats(PdpbCodec.toProto(store.id(), store.stats()))
        .build();
  }

  GetAllStoresResponse getAll(GetAllStoresRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    var out = GetAllStoresResponse.newBuilder().setHeader(header);
    if (!header.hasError()) {
      for (StoreInfo store : driver.stores()) {
        boolean removed = store.condition() == StoreInfo.Condition.TOMBSTONE;
        if (!removed || !request.getExcludeTombstoneStores()) {
          out.addStores(MetapbCodec.toProto(store.meta()));
        }
      }
    }
    return out.build();
  }

  PutStoreResponse put(PutStoreRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    if (!header.hasError()) {
      try {
        header = register(request.getStore());
      } catch (FormatRefusedException e) {
        header =
            dispatcher.errorHeader(ErrorType.INCOMPATIBLE_VERSION, String.valueOf(e.getMessage()));
      }
    }
    var levels = formats.levels();
    var out =
        PutStoreResponse.newBuilder()
            .setHeader(header)
            .setCairnRequiredLevel(levels.required().number())
            .setCairnActiveLevel(levels.active().number())
            .setCairnTargetLevel(formats.target().number());
    driver.lowestMessageLimit(request.getStore().getId()).ifPresent(out::setCairnMessageLimit);
    return out.build();
  }

  /// Throws [IllegalArgumentException] for an unknown raw format.
  private static StoreSettings settings(Store store) {
    return new StoreSettings(
        store.hasCairnRawFormat() ? RawFormat.ofCode((byte) store.getCairnRawFormat()) : null,
        store.getCairnMessageLimit());
  }

  private static StoreSettings settings(StoreStats stats) {
    return new StoreSettings(
        stats.hasCairnRawFormat() ? RawFormat.ofCode((byte) stats.getCairnRawFormat()) : null,
        stats.getCairnMessageLimit());
  }

  private ResponseHeader register(Store request) {
    var store = MetapbCodec.fromProto(request);
    var levels =
        FormatFields.member(request.getCairnSupportedLevel(), request.getCairnMarkedLevel());
    if (request.getCairnSupportedLevel() != 0 && RollingUpgrade.isTooOld(levels.supported())) {
      return tooOld(store.id());
    }
    var outcome =
        formats.admitStore(store.id(), levels, () -> driver.putStore(store, settings(request)));
    return switch (outcome) {
      case PutStoreResult.Accepted _ -> dispatcher.okHeader();
      case PutStoreResult.FormatMismatch mismatch ->
          dispatcher.errorHeader(ErrorType.INVALID_VALUE, mismatch.message());
      case PutStoreResult.FormatUnknown unknown ->
          dispatcher.errorHeader(ErrorType.ENTRY_NOT_FOUND, unknown.message());
      case PutStoreResult.AddressTaken taken ->
          dispatcher.errorHeader(ErrorType.DUPLICATED_ENTRY, taken.message());
      case PutStoreResult.DuplicateStoreId elsewhere ->
          dispatcher.errorHeader(ErrorType.DUPLICATED_ENTRY, elsewhere.message());
      case PutStoreResult.OwnerNeededForQuorum needed ->
          dispatcher.errorHeader(ErrorType.DUPLICATED_ENTRY, needed.message());
      case PutStoreResult.OwnerMayBeLeader leads ->
          dispatcher.errorHeader(ErrorType.DUPLICATED_ENTRY, leads.message());
      case PutStoreResult.IsTombstone _ ->
          dispatcher.errorHeader(ErrorType.STORE_TOMBSTONE, "store is tombstone");
      case PutStoreResult.Invalid invalid ->
          throw Status.INVALID_ARGUMENT.withDescription(invalid.reason()).asRuntimeException();
    };
  }

  StoreHeartbeatResponse heartbeat(StoreHeartbeatRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    var out = StoreHeartbeatResponse.newBuilder();
    if (header.hasError()) {
      return out.setHeader(header).build();
    }
    var stats = request.getStats();
    long id = stats.getStoreId();
    var report = FormatFields.member(stats.getCairnSupportedLevel(), stats.getCairnMarkedLevel());
    if (!isSimulated(stats)
        && RollingUpgrade.isTooOld(report.supported(), stats.getCairnActivity().getVersion())) {
      return out.setHeader(tooOld(id)).build();
    }
    if (request.hasStoreReport()) {
      driver.handleStoreReport(id, RecoveryPlanCodec.fromProto(id, request.getStoreReport()));
    }
    driver.reportSettings(id, settings(stats));
    switch (driver.storeHeartbeat(id, PdpbCodec.fromProto(stats), RequestTotals.of(stats))) {
      case ACCEPTED -> {
        formats.onStoreReport(id, report);
        listeners.forEach(listener -> listener.onStoreHeartbeat(stats));
        var store = driver.store(id);
        var levels = formats.levels();
        driver.lowestMessageLimit(id).ifPresent(out::setCairnMessageLimit);
        out.setHeader(header)
            .setClusterVersion(version)
            .setCairnRequiredLevel(levels.required().number())
            .setCairnActiveLevel(levels.active().number())
            .setCairnTargetLevel(formats.target().number())
            .setState(
                store == null ? NodeState.Removed : MetapbCodec.nodeState(store.meta().state()));
        var recoveryPlan = driver.recoveryPlan(id);
        if (recoveryPlan != null) {
          out.setRecoveryPlan(RecoveryPlanCodec.toProto(recoveryPlan));
        }
      }
      case UNKNOWN ->
          out.setHeader(
              dispatcher.errorHeader(
                  ErrorType.UNKNOWN, "store " + Long.toUnsignedString(id) + " not found"));
      case TOMBSTONE ->
          out.setHeader(dispatcher.errorHeader(ErrorType.STORE_TOMBSTONE, "store is tombstone"))
              .setState(NodeState.Removed);
    }
    return out.build();
  }

  /// The stores of `cairn bench pd` announce no level, and have no machine.
  private static boolean isSimulated(StoreStats stats) {
    return stats.getCairnSupportedLevel() == 0
        && stats.getCpuUsagesList().stream().noneMatch(usage -> usage.getKey().equals("machine"));
  }

  private ResponseHeader tooOld(long store) {
    return dispatcher.errorHeader(
        ErrorType.INCOMPATIBLE_VERSION,
        RollingUpgrade.refusal("store " + Long.toUnsignedString(store)));
  }

  ReportMinResolvedTsResponse reportMinResolvedTs(ReportMinResolvedTsRequest request) {
    var header = dispatcher.bootstrapCheckedHeader();
    if (!header.hasError()) {
      driver.reportMinResolvedTs(request.getStoreId(), request.getMinResolvedTs());
    }
    return ReportMinResolvedTsResponse.newBuilder().setHeader(header).build();
  }
}
