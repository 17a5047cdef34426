package dev.cairn.pd.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.pd.admission.TimeShare;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.RegionBeat;
import dev.cairn.pd.operator.Order;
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
  private static final double SHARE = 0.4;

  private static final int AT_ONCE = 16;
  private static final Duration WORTH_A_PAUSE = Duration.ofMillis(1);

  private final Calls calls;
  private final Driver driver;
  private final Clock clock;
  private final Loop patient;
  private final TimeShare share;
  private final ConcurrentHashMap<Long, Stream> byStore = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /// `patient` resumes throttled streams.
  HeartbeatStreams(Calls calls, Driver driver, Clock clock, Loop patient) {
    this.calls = calls;
    this.driver = driver;
    this.clock = clock;
    this.patient = patient;
    this.share = new TimeShare(clock, SHARE);
  }

  /// Sends each command to the store of the Region's leader. If that store has no stream, the
  /// command is dropped; it is issued again later.
  public void send(List<Order> orders) {
    for (Order order : orders) {
      var stream = byStore.get(order.leader().store());
      if (stream != null) {
        stream.send(PdpbCodec.toProto(calls.ok(), order));
      }
    }
  }

  /// Ends all streams, so that stores look for the new leader.
  public void close() {
    closed = true;
    byStore.values().forEach(Stream::turnAway);
  }

  StreamObserver<RegionHeartbeatRequest> open(StreamObserver<RegionHeartbeatResponse> out) {
    return new Stream((ServerCallStreamObserver<RegionHeartbeatResponse>) out);
  }

  /// One store's stream. Heartbeats arrive on one thread; commands are sent from any.
  private final class Stream implements StreamObserver<RegionHeartbeatRequest> {
    private final ServerCallStreamObserver<RegionHeartbeatResponse> out;
    private @Nullable Long store;
    private boolean over;
    private int taken;
    private long workNanos;

    Stream(ServerCallStreamObserver<RegionHeartbeatResponse> out) {
      this.out = out;
      out.setOnCancelHandler(this::leave);
      out.disableAutoRequest();
      out.request(AT_ONCE);
    }

    @Override
    public void onNext(RegionHeartbeatRequest report) {
      long begun = clock.monotonicNanos();
      take(report);
      workNanos += clock.monotonicNanos() - begun;
      if (++taken == AT_ONCE) {
        var pause = share.pauseAfter(workNanos);
        taken = 0;
        workNanos = 0;
        if (pause.compareTo(WORTH_A_PAUSE) < 0) {
          out.request(AT_ONCE);
        } else {
          patient.schedule(pause, () -> out.request(AT_ONCE));
        }
      }
    }

    private void take(RegionHeartbeatRequest report) {
      if (isOver()) {
        return;
      }
      if (closed) {
        turnAway();
        return;
      }
      if (!calls.admits(report.getHeader(), out)) {
        leave();
        return;
      }
      if (!driver.isBootstrapped()) {
        send(RegionHeartbeatResponse.newBuilder().setHeader(calls.okOnceBootstrapped()).build());
        onCompleted();
        return;
      }
      RegionBeat outcome;
      try {
        outcome = driver.regionHeartbeat(PdpbCodec.fromProto(report));
      } catch (IllegalArgumentException e) {
        outcome = new RegionBeat.Invalid(String.valueOf(e.getMessage()));
      } catch (dev.cairn.base.error.CairnException e) {
        fail(calls.failed(e).getStatus());
        return;
      }
      reply(report, outcome);
    }

    private void reply(RegionHeartbeatRequest report, RegionBeat outcome) {
      switch (outcome) {
        case RegionBeat.Taken taken -> {
          register(report.getLeader().getStoreId());
          var order = taken.order();
          if (order != null) {
            send(PdpbCodec.toProto(calls.ok(), order));
          }
        }
        case RegionBeat.Stale stale -> {
          register(report.getLeader().getStoreId());
          log.atDebug()
              .addKeyValue("store", report.getLeader().getStoreId())
              .addKeyValue("reason", stale.reason())
              .log("region heartbeat is stale");
        }
        case RegionBeat.Invalid invalid ->
            send(
                RegionHeartbeatResponse.newBuilder()
                    .setHeader(calls.refusal(ErrorType.UNKNOWN, invalid.reason()))
                    .setRegionId(report.getRegion().getId())
                    .setTargetPeer(report.getLeader())
                    .build());
        case RegionBeat.UnknownStore unknown ->
            fail(
                Status.UNKNOWN.withDescription(
                    "invalid store ID " + unknown.store() + ", not found"));
        case RegionBeat.TombstoneStore _ -> {
          // The store learns of this from its store heartbeat.
        }
      }
    }

    @Override
    public void onError(Throwable thrown) {
      leave();
    }

    @Override
    public void onCompleted() {
      if (leave()) {
        out.onCompleted();
      }
    }

    void send(RegionHeartbeatResponse response) {
      synchronized (this) {
        if (!over && !out.isCancelled()) {
          out.onNext(response);
        }
      }
    }

    void fail(Status status) {
      if (leave()) {
        out.onError(status.asRuntimeException());
      }
    }

    private synchronized boolean isOver() {
      return over;
    }

    private void register(long id) {
      synchronized (this) {
        if (over || (store != null && store == id)) {
          return;
        }
        store = id;
      }
      byStore.put(id, this);
      if (closed) {
        turnAway();
      }
    }

    private void turnAway() {
      fail(Status.UNAVAILABLE.withDescription("not leader"));
    }

    private boolean leave() {
      Long id;
      synchronized (this) {
        if (over) {
          return false;
        }
        over = true;
        id = store;
      }
      if (id != null) {
        byStore.remove(id, this);
      }
      return true;
    }
  }
}
