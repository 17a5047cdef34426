package dev.cairn.tools.drill;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;
import org.jspecify.annotations.Nullable;

/// Continuously requests timestamps from every PD member, leader or not, and checks that each is
/// greater than all returned before its request. Thread-safe.
final class TsoOrderChecker implements AutoCloseable {
  /// The activity name in [DowntimeTracker].
  static final String NAME = "timestamps";

  private static final Duration CALL_MAX = Duration.ofMillis(500);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final ClusterConnection cluster;
  private final RequestHeader header;
  private final DowntimeTracker downtime;
  private final AtomicLong newest = new AtomicLong();
  private final AtomicReference<@Nullable String> violation = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopping;

  /// Starts the requests; `downtime` records each success.
  TsoOrderChecker(ClusterConnection cluster, DowntimeTracker downtime) {
    this.cluster = cluster;
    this.downtime = downtime;
    var members = PdClient.await(cluster.pd().members());
    header = RequestHeader.newBuilder().setClusterId(members.getHeader().getClusterId()).build();
    for (var member : members.getMembersList()) {
      var address = member.getClientUrls(0).replaceFirst("^https?://", "");
      threads.add(Thread.ofVirtual().start(() -> requestLoop(address)));
    }
  }

  private void requestLoop(String address) {
    while (!stopping) {
      long before = newest.get();
      long startNanos = System.nanoTime();
      try {
        long timestamp = requestTimestamp(address);
        if (timestamp <= before) {
          violation.compareAndSet(
              null,
              "PD at %s returned timestamp %d after %d".formatted(address, timestamp, before));
        }
        newest.accumulateAndGet(timestamp, Math::max);
        downtime.recordSuccess(NAME, startNanos, System.nanoTime());
      } catch (StatusRuntimeException _) {
        // Not the leader, or down.
        cluster.channels().retryNow(address);
      }
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private long requestTimestamp(String address) {
    var timestamp =
        ClientCalls.blockingUnaryCall(
                cluster.channels().channel(address),
                PDGrpc.getTsoMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS),
                TsoRequest.newBuilder().setHeader(header).setCount(1).build())
            .getTimestamp();
    return Timestamps.of(timestamp.getPhysical(), timestamp.getLogical());
  }

  /// The first violation, if any.
  List<String> problems() {
    var found = violation.get();
    return found == null ? List.of() : List.of(found);
  }

  @Override
  public void close() {
    stopping = true;
    threads.forEach(Thread::interrupt);
  }
}
