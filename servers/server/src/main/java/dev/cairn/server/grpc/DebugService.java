package dev.cairn.server.grpc;

import dev.cairn.base.env.Loops;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.server.region.PeerProperties;
import dev.cairn.store.Inspection;
import dev.cairn.store.Store;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.debugpb.CompactRequest;
import kvproto.debugpb.CompactResponse;
import kvproto.debugpb.DebugGrpc;
import kvproto.debugpb.GetAllRegionsInStoreRequest;
import kvproto.debugpb.GetAllRegionsInStoreResponse;
import kvproto.debugpb.GetClusterInfoRequest;
import kvproto.debugpb.GetClusterInfoResponse;
import kvproto.debugpb.GetMetricsRequest;
import kvproto.debugpb.GetMetricsResponse;
import kvproto.debugpb.GetRegionPropertiesRequest;
import kvproto.debugpb.GetRegionPropertiesResponse;
import kvproto.debugpb.GetStoreInfoRequest;
import kvproto.debugpb.GetStoreInfoResponse;
import kvproto.debugpb.RegionConsistencyCheckRequest;
import kvproto.debugpb.RegionConsistencyCheckResponse;
import kvproto.debugpb.RegionInfoRequest;
import kvproto.debugpb.RegionInfoResponse;
import kvproto.debugpb.RegionSizeRequest;
import kvproto.debugpb.RegionSizeResponse;
import kvproto.eraftpb.HardState;
import kvproto.kvrpcpb.APIVersion;
import kvproto.raft_serverpb.RaftApplyState;
import kvproto.raft_serverpb.RaftLocalState;
import kvproto.raft_serverpb.RaftTruncatedState;
import org.jspecify.annotations.Nullable;

/// Implements the part of `debugpb.Debug` that describes this store's peers, compacts its engine
/// and starts a consistency check, in which all peers of a Region compute a checksum at the same
/// log index. Other methods return UNIMPLEMENTED.
///
/// A call fails with UNAVAILABLE while the store is starting or busy, NOT_FOUND for a Region that
/// is not on this store, and FAILED_PRECONDITION if it needs the Region's leader.
public final class DebugService extends DebugGrpc.DebugImplBase {
  private final Supplier<@Nullable Store> store;
  private final long clusterId;
  private final APIVersion apiVersion;
  private final Loops.Pool pool;
  private final CompactHandler compactions;
  private final Consumer<RuntimeException> onUnexpected;

  /// Creates the service. `store` supplies null until the store has started.
  ///
  /// @param pool runs calls that read the disk
  /// @param onUnexpected receives exceptions that a call threw; the call fails with INTERNAL
  public DebugService(
      Supplier<@Nullable Store> store,
      long clusterId,
      RawFormat format,
      Loops.Pool pool,
      CompactHandler compactions,
      Consumer<RuntimeException> onUnexpected) {
    this.store = store;
    this.clusterId = clusterId;
    this.apiVersion =
        switch (format) {
          case V1 -> APIVersion.V1;
          case V1TTL -> APIVersion.V1TTL;
          case V2 -> APIVersion.V2;
        };
    this.pool = pool;
    this.compactions = compactions;
    this.onUnexpected = onUnexpected;
  }

  private <R> void respond(StreamObserver<R> observer, Function<Store, R> reader) {
    var started = store.get();
    if (started == null) {
      UnaryCalls.fail(observer, Status.UNAVAILABLE, "the store is starting");
      return;
    }
    boolean queued =
        pool.tryExecute(() -> {
          R response;
          try {
            response = reader.apply(started);
          } catch (RegionNotFoundException missing) {
            UnaryCalls.fail(observer, Status.NOT_FOUND, String.valueOf(missing.getMessage()));
            return;
          } catch (RuntimeException bug) {
            UnaryCalls.fail(observer, Status.INTERNAL, bug.toString());
            onUnexpected.accept(bug);
            return;
          }
          UnaryCalls.respond(observer, response);
        });
    if (!queued) {
      UnaryCalls.fail(observer, Status.UNAVAILABLE, "the read pool's queue is full");
    }
  }

  @Override
  public void getAllRegionsInStore(
      GetAllRegionsInStoreRequest request, StreamObserver<GetAllRegionsInStoreResponse> observer) {
    respond(
        observer,
        started ->
            GetAllRegionsInStoreResponse.newBuilder()
                .addAllRegions(started.inspection().regions())
                .build());
  }

  @Override
  public void regionInfo(RegionInfoRequest request, StreamObserver<RegionInfoResponse> observer) {
    respond(observer, started -> describe(started.inspection(), request.getRegionId()));
  }

  private static RegionInfoResponse describe(Inspection inspection, long region) {
    var local = inspection.localState(region);
    if (local.isEmpty() && inspection.role(region) == null) {
      throw new RegionNotFoundException(region);
    }
    var hard = inspection.hardState(region);
    var truncated = inspection.truncated(region);
    var response =
        RegionInfoResponse.newBuilder()
            .setRaftLocalState(
                RaftLocalState.newBuilder()
                    .setHardState(
                        HardState.newBuilder()
                            .setTerm(hard.term())
                            .setVote(hard.vote())
                            .setCommit(hard.commit()))
                    .setLastIndex(inspection.lastIndex(region)))
            .setRaftApplyState(
                RaftApplyState.newBuilder()
                    .setAppliedIndex(inspection.applied(region).index())
                    .setCommitIndex(hard.commit())
                    .setTruncatedState(
                        RaftTruncatedState.newBuilder()
                            .setIndex(truncated.index())
                            .setTerm(truncated.term())));
    local.ifPresent(response::setRegionLocalState);
    return response.build();
  }

  @Override
  public void regionSize(RegionSizeRequest request, StreamObserver<RegionSizeResponse> observer) {
    List<String> names =
        request.getCfsList().isEmpty() ? List.of("default", "lock", "write") : request.getCfsList();
    var families = new ArrayList<ColumnFamily>();
    for (String name : names) {
      var family = ColumnFamily.ofData(name);
      if (family == null) {
        UnaryCalls.fail(observer, Status.INVALID_ARGUMENT, "unknown column family '" + name + "'");
        return;
      }
      families.add(family);
    }
    respond(observer, started -> sizes(started.inspection(), request.getRegionId(), families));
  }

  private static RegionSizeResponse sizes(
      Inspection inspection, long region, List<ColumnFamily> families) {
    var response = RegionSizeResponse.newBuilder();
    for (var family : families) {
      long size =
          inspection.size(region, family).orElseThrow(() -> new RegionNotFoundException(region));
      response.addEntries(
          RegionSizeResponse.Entry.newBuilder().setCf(family.familyName()).setSize(size));
    }
    return response.build();
  }

  @Override
  public void getRegionProperties(
      GetRegionPropertiesRequest request, StreamObserver<GetRegionPropertiesResponse> observer) {
    respond(
        observer,
        started -> PeerProperties.of(started.inspection(), request.getRegionId()).toProto());
  }

  @Override
  public void checkRegionConsistency(
      RegionConsistencyCheckRequest request,
      StreamObserver<RegionConsistencyCheckResponse> observer) {
    var started = store.get();
    if (started == null) {
      UnaryCalls.fail(observer, Status.UNAVAILABLE, "the store is starting");
      return;
    }
    started.computeChecksum(
        request.getRegionId(),
        outcome -> {
          if (outcome instanceof WriteOutcome.Refused(var error)) {
            UnaryCalls.fail(observer, status(error), error.message());
          } else {
            UnaryCalls.respond(observer, RegionConsistencyCheckResponse.getDefaultInstance());
          }
        });
  }

  private static Status status(RegionError error) {
    return switch (error) {
      case RegionError.RegionNotFound _ -> Status.NOT_FOUND;
      case RegionError.NotLeader _, RegionError.NotInitialized _ -> Status.FAILED_PRECONDITION;
      default -> Status.UNAVAILABLE;
    };
  }

  @Override
  public void compact(CompactRequest request, StreamObserver<CompactResponse> observer) {
    compactions.handle(request, (ServerCallStreamObserver<CompactResponse>) observer);
  }

  /// Fills in only the store ID and `rocksdb_kv`, with one line of name and value per statistic.
  @Override
  public void getMetrics(GetMetricsRequest request, StreamObserver<GetMetricsResponse> observer) {
    respond(
        observer,
        started -> {
          var text = new StringBuilder();
          compactions.statistics().forEach((name, value) -> text.append(name + " " + value + "\n"));
          return GetMetricsResponse.newBuilder()
              .setStoreId(started.id())
              .setRocksdbKv(text.toString())
              .build();
        });
  }

  @Override
  public void getStoreInfo(
      GetStoreInfoRequest request, StreamObserver<GetStoreInfoResponse> observer) {
    respond(
        observer,
        started ->
            GetStoreInfoResponse.newBuilder()
                .setStoreId(started.id())
                .setApiVersion(apiVersion)
                .build());
  }

  @Override
  public void getClusterInfo(
      GetClusterInfoRequest request, StreamObserver<GetClusterInfoResponse> observer) {
    UnaryCalls.respond(
        observer, GetClusterInfoResponse.newBuilder().setClusterId(clusterId).build());
  }

  /// The requested Region is not on this store.
  private static final class RegionNotFoundException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RegionNotFoundException(long region) {
      super("region " + region + " is not on this store", null, false, false);
    }
  }
}
