package dev.cairn.server.feature.backup;

import com.google.protobuf.ByteString;
import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.log.RegionCheckpoint;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.rpc.placement.StoreToken;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.logbackuppb.FlushEvent;
import kvproto.logbackuppb.FlushNowRequest;
import kvproto.logbackuppb.FlushNowResponse;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.GetLastFlushTSOfRegionResponse;
import kvproto.logbackuppb.LogBackupGrpc;
import kvproto.logbackuppb.RegionIdentity;
import kvproto.logbackuppb.SubscribeFlushEventRequest;
import kvproto.logbackuppb.SubscribeFlushEventResponse;
import org.jspecify.annotations.Nullable;

/// Serves `logbackup.LogBackup`: force flush and the checkpoints of this store's Regions.
/// Thread-safe.
public final class LogBackupService extends LogBackupGrpc.LogBackupImplBase {
  private static final int EVENTS_PER_MESSAGE = 1024;
  private static final int SUBSCRIBERS_MAX = 64;

  private final Set<ServerCallStreamObserver<SubscribeFlushEventResponse>> subscribers =
      ConcurrentHashMap.newKeySet();
  private final StoreToken token = StoreToken.random();
  private volatile @Nullable LogBackupWorker worker;

  /// The token whose digest this service shows, so that PD can verify the store.
  public StoreToken token() {
    return token;
  }

  /// Starts to serve; until then calls fail with UNAVAILABLE.
  public void attach(LogBackupWorker started) {
    started.onFlush(checkpoints ->
        subscribers.forEach(subscriber -> {
          // A subscriber that does not read misses this flush; the next one replaces its
          // events.
          if (subscriber.isReady()) {
            send(subscriber, checkpoints);
          }
        }));
    worker = started;
  }

  private @Nullable LogBackupWorker workerOrFail(StreamObserver<?> response) {
    var attached = worker;
    if (attached == null) {
      response.onError(Status.UNAVAILABLE.withDescription("the store is starting").asException());
    }
    return attached;
  }

  @Override
  public void flushNow(FlushNowRequest request, StreamObserver<FlushNowResponse> response) {
    var attached = workerOrFail(response);
    if (attached == null) {
      return;
    }
    var flush = attached.forceFlush();
    ((ServerCallStreamObserver<FlushNowResponse>) response)
        .setOnCancelHandler(() -> flush.cancel(false));
    var _ =
        flush.thenAccept(results -> {
          UnaryCalls.respond(response, toResponse(results));
        });
  }

  private static FlushNowResponse toResponse(List<FlushResult> results) {
    var response = FlushNowResponse.newBuilder();
    for (var result : results) {
      response
          .addResultsBuilder()
          .setTaskName(result.task())
          .setSuccess(result.success())
          .setErrorMessage(result.error())
          .setCairnIdle(result.idle());
    }
    return response.build();
  }

  @Override
  public void getLastFlushTSOfRegion(
      GetLastFlushTSOfRegionRequest request,
      StreamObserver<GetLastFlushTSOfRegionResponse> response) {
    var attached = workerOrFail(response);
    if (attached == null) {
      return;
    }
    var byRegion = new HashMap<Long, RegionCheckpoint>();
    attached
        .checkpoints()
        .forEach(checkpoint -> byRegion.put(checkpoint.region().id(), checkpoint));
    var result = GetLastFlushTSOfRegionResponse.newBuilder().setCairnTokenDigest(token.digest());
    for (var wanted : new LinkedHashSet<>(request.getRegionsList())) {
      var entry = result.addCheckpointsBuilder().setRegion(wanted);
      var known = byRegion.get(wanted.getId());
      if (known == null) {
        entry.setErr(ErrorMapper.regionError(new RegionError.NotLeader(wanted.getId(), null)));
      } else if (known.region().epoch().version() == wanted.getEpochVersion()) {
        entry.setCheckpoint(known.ts());
      } else {
        entry.setErr(
            ErrorMapper.regionError(new RegionError.EpochNotMatch(List.of(known.region()))));
        entry.setRegion(
            RegionIdentity.newBuilder()
                .setId(wanted.getId())
                .setEpochVersion(known.region().epoch().version()));
      }
    }
    UnaryCalls.respond(response, result.build());
  }

  @Override
  public void subscribeFlushEvent(
      SubscribeFlushEventRequest request, StreamObserver<SubscribeFlushEventResponse> response) {
    var attached = workerOrFail(response);
    if (attached == null) {
      return;
    }
    if (subscribers.size() >= SUBSCRIBERS_MAX) {
      response.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(
                  "at most " + SUBSCRIBERS_MAX + " clients can subscribe to flush events")
              .asException());
      return;
    }
    var subscriber = (ServerCallStreamObserver<SubscribeFlushEventResponse>) response;
    subscriber.setOnCancelHandler(() -> subscribers.remove(subscriber));
    subscribers.add(subscriber);
    send(subscriber, attached.checkpoints());
  }

  private synchronized void send(
      StreamObserver<SubscribeFlushEventResponse> subscriber, List<RegionCheckpoint> checkpoints) {
    for (int from = 0; from < checkpoints.size(); from += EVENTS_PER_MESSAGE) {
      var message = SubscribeFlushEventResponse.newBuilder();
      for (var checkpoint :
          checkpoints.subList(from, Math.min(checkpoints.size(), from + EVENTS_PER_MESSAGE))) {
        var range = checkpoint.region().range();
        message.addEvents(
            FlushEvent.newBuilder()
                .setStartKey(ByteString.copyFrom(range.start().bytes()))
                .setEndKey(ByteString.copyFrom(range.end().bytes()))
                .setCheckpoint(checkpoint.ts()));
      }
      subscriber.onNext(message.build());
    }
  }

  /// Ends all subscriptions, which would otherwise delay the store's shutdown.
  public synchronized void endSubscriptions() {
    for (var subscriber : List.copyOf(subscribers)) {
      subscribers.remove(subscriber);
      subscriber.onError(Status.UNAVAILABLE.withDescription("the store is stopping").asException());
    }
  }
}
