package dev.cairn.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.ChannelCache;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;

/// Continuously requests timestamps from every PD in turn, leader or not, and checks that they
/// strictly increase.
public final class TimestampLoad extends Load {
  /// The event of a received timestamp.
  public static final String TIMESTAMPS = "timestamps";

  private static final long RPC_TIMEOUT_MILLIS = 2_000;
  private static final Duration PAUSE = Duration.ofMillis(TestSize.of(200, 50));

  private final ChannelCache channels;
  private final AtomicLong newest = new AtomicLong();
  private final AtomicLong lastRequestNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong lastResponseNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestPauseNanos = new AtomicLong();

  /// Starts requesting from the cluster's PDs, which may change.
  public TimestampLoad(RealCluster cluster) {
    this.channels = cluster.channels();
    add("timestamps", PAUSE, () -> cluster.pds().forEach(pd -> ask(pd.address())));
    start();
  }

  private void ask(String address) {
    long requestNanos = System.nanoTime();
    try {
      onTimestamp(address, requestTimestamp(address), requestNanos);
    } catch (StatusRuntimeException _) {
      // Not the leader, or down.
    }
  }

  private long requestTimestamp(String address) {
    var stub =
        PDGrpc.newBlockingStub(channels.to(address))
            .withDeadlineAfter(RPC_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    long cluster =
        stub.getMembers(GetMembersRequest.getDefaultInstance()).getHeader().getClusterId();
    var request =
        TsoRequest.newBuilder()
            .setHeader(RequestHeader.newBuilder().setClusterId(cluster))
            .setCount(1)
            .build();
    var timestamp =
        ClientCalls.blockingUnaryCall(
                stub.getChannel(), PDGrpc.getTsoMethod(), stub.getCallOptions(), request)
            .getTimestamp();
    return Timestamps.of(timestamp.getPhysical(), timestamp.getLogical());
  }

  private void onTimestamp(String address, long timestamp, long requestNanos) {
    assertThat(timestamp)
        .as("the timestamp from %s", address)
        .isGreaterThan(newest.getAndSet(timestamp));
    progress().count(TIMESTAMPS);
    long now = System.nanoTime();
    longestPauseNanos.accumulateAndGet(now - lastResponseNanos.getAndSet(now), Math::max);
    lastRequestNanos.set(requestNanos);
  }

  /// Whether a request that started after `nanoTime` has succeeded.
  public boolean hasProgressedSince(long nanoTime) {
    return lastRequestNanos.get() - nanoTime > 0;
  }

  /// The longest time between two timestamps.
  public Duration longestPause() {
    return Duration.ofNanos(longestPauseNanos.get());
  }
}
