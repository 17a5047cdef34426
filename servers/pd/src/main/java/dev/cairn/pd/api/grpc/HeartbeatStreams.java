package dev.cairn.pd.api.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.pd.api.admission.CpuThrottle;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionHeartbeatResult;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.RegionHeartbeatResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the stores' Region heartbeat streams. Scheduling commands go to the store of the
/// Region's leader, on its most recent stream.
///
/// After a PD leader change, all stores report all their Regions at once. Processing is throttled
/// to leave time for clients, and flow control holds the rest back at the stores. Thread-safe.
public final class HeartbeatStreams {
  private static final Logger log = LoggerFactory.getLogger(HeartbeatStreams.class);

  /// The fraction of one core for processing heartbeats. Receiving them costs as much again.
  private static final double CPU_SHARE = 0.4;

  private static final int BATCH_SIZE = 16;
  private static final Duration MIN_PAUSE = Duration.ofMillis(1);

  private final RpcDispatcher dispatcher;
  private final PlacementDriver driver;
  private final List<HeartbeatListener> listeners;
  private final Clock clock;
  private final Loop resumeLoop;
  private final CpuThrottle throttle;
  private final ConcurrentHashMap<Long, Stream> byStore = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /// `resumeLoop` resumes throttled streams.
  HeartbeatStreams(
      RpcDispatcher dispatcher,
      PlacementDriver driver,
      List<HeartbeatListener> listeners,
      Clock clock,
      Loop resumeLoop) {
    this.listeners = listeners;
    this.dispatcher = dispatcher;
    this.driver = driver;
    this.clock = clock;
    this.resumeLoop = resumeLoop;
    this.throttle = new CpuThrottle(clock, CPU_SHARE);
  }

  /// Sends each command to the store of the Region's leader. If that store has no stream, the
  /// command is dropped; it is issued again later.
  public void send(List<ScheduleCommand> commands) {
    for (ScheduleCommand command : commands) {
      var stream = byStore.get(command.leader().store());
      if (stream != null) {
        stream.send(PdpbCodec.toProto(dispatcher.okHeader(), command));
      }
    }
  }

  /// Ends all streams, so that stores look for the new leader.
  public void close() {
    closed = true;
    byStore.values().forEach(Stream::failNotLeader);
  }

  StreamObserver<RegionHeartbeatRequest> open(StreamObserver<RegionHeartbeatResponse> out) {
    return new Stream((ServerCallStreamObserver<RegionHeartbeatResponse>) out);
  }

  /// One store's stream. Heartbeats arrive on one thread; commands are sent from any.
  private final class Stream implements StreamObserver<RegionHeartbeatRequest> {
    private final ServerCallStreamObserver<RegionHeartbeatResponse> out;
    private @Nullable Long store;
    private boolean ended;
    private int processed;
    private long workNanos;

    Stream(ServerCallStreamObserver<RegionHeartbeatResponse> out) {
      this.out = out;
      out.setOnCancelHandler(this::tryEnd);
      out.disableAutoRequest();
      out.request(BATCH_SIZE);
    }

    @Override
    public void onNext(RegionHeartbeatRequest heartbeat) {
      long startNanos = clock.monotonicNanos();
      handleHeartbeat(heartbeat);
      workNanos += clock.monotonicNanos() - startNanos;
      if (++processed == BATCH_SIZE) {
        var pause = throttle.pauseAfter(workNanos);
        processed = 0;
        workNanos = 0;
        if (pause.compareTo(MIN_PAUSE) < 0) {
          out.request(BATCH_SIZE);
        } else {
          resumeLoop.schedule(pause, () -> out.request(BATCH_SIZE));
        }
      }
    }

    private void handleHeartbeat(RegionHeartbeatRequest heartbeat) {
      if (isEnded()) {
        return;
      }
      if (closed) {
        failNotLeader();
        return;
      }
      if (!dispatcher.checkClusterId(heartbeat.getHeader(), out)) {
        tryEnd();
        return;
      }
      if (!driver.isBootstrapped()) {
        send(
            RegionHeartbeatResponse.newBuilder()
                .setHeader(dispatcher.bootstrapCheckedHeader())
                .build());
        onCompleted();
        return;
      }
      RegionHeartbeatResult outcome;
      try {
        var info = PdpbCodec.fromProto(heartbeat);
        var previous = driver.region(info.id());
        outcome = driver.regionHeartbeat(info);
        if (outcome instanceof RegionHeartbeatResult.Accepted) {
          for (var listener : listeners) {
            listener.onRegionHeartbeat(previous, info, heartbeat);
          }
        }
      } catch (IllegalArgumentException e) {
        outcome = new RegionHeartbeatResult.Invalid(String.valueOf(e.getMessage()));
      } catch (dev.cairn.base.error.CairnException e) {
        fail(dispatcher.onFailure(e).getStatus());
        return;
      }
      reply(heartbeat, outcome);
    }

    private void reply(RegionHeartbeatRequest heartbeat, RegionHeartbeatResult outcome) {
      switch (outcome) {
        case RegionHeartbeatResult.Accepted processed -> {
          register(heartbeat.getLeader().getStoreId());
          var command = processed.command();
          if (command != null) {
            send(PdpbCodec.toProto(dispatcher.okHeader(), command));
          }
        }
        case RegionHeartbeatResult.Stale stale -> {
          register(heartbeat.getLeader().getStoreId());
          log.atDebug()
              .addKeyValue("store", heartbeat.getLeader().getStoreId())
              .addKeyValue("reason", stale.reason())
              .log("region heartbeat is stale");
        }
        case RegionHeartbeatResult.Invalid invalid ->
            send(
                RegionHeartbeatResponse.newBuilder()
                    .setHeader(dispatcher.errorHeader(ErrorType.UNKNOWN, invalid.reason()))
                    .setRegionId(heartbeat.getRegion().getId())
                    .setTargetPeer(heartbeat.getLeader())
                    .build());
        case RegionHeartbeatResult.UnknownStore unknown ->
            fail(
                Status.UNKNOWN.withDescription(
                    "invalid store ID " + unknown.store() + ", not found"));
        case RegionHeartbeatResult.TombstoneStore _ -> {
          // The store learns of this from its store heartbeat.
        }
      }
    }

    @Override
    public void onError(Throwable thrown) {
      tryEnd();
    }

    @Override
    public void onCompleted() {
      if (tryEnd()) {
        out.onCompleted();
      }
    }

    void send(RegionHeartbeatResponse response) {
      synchronized (this) {
        if (!ended && !out.isCancelled()) {
          out.onNext(response);
        }
      }
    }

    void fail(Status status) {
      if (tryEnd()) {
        out.onError(status.asRuntimeException());
      }
    }

    private synchronized boolean isEnded() {
      return ended;
    }

    private void register(long id) {
      synchronized (this) {
        if (ended || (store != null && store == id)) {
          return;
        }
        store = id;
      }
      byStore.put(id, this);
      if (closed) {
        failNotLeader();
      }
    }

    private void failNotLeader() {
      fail(Status.UNAVAILABLE.withDescription("not leader"));
    }

    private boolean tryEnd() {
      Long id;
      synchronized (this) {
        if (ended) {
          return false;
        }
        ended = true;
        id = store;
      }
      if (id != null) {
        byStore.remove(id, this);
      }
      return true;
    }
  }
}
