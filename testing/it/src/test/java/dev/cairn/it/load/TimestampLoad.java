package dev.cairn.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.ChannelCache;
import dev.cairn.it.cluster.TestSize;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;
import org.jspecify.annotations.Nullable;

/// Continuously requests timestamps from every PD in turn, leader or not, and checks that they
/// strictly increase.
public final class TimestampLoad implements AutoCloseable {

  private static final long RPC_TIMEOUT_MILLIS = 2_000;
  private static final Duration PAUSE = Duration.ofMillis(TestSize.of(200, 50));

  private final ChannelCache channels;
  private final Supplier<List<String>> addresses;
  private final Thread thread;
  private final AtomicLong newest = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong lastRequestNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong lastResponseNanos = new AtomicLong(System.nanoTime());
  private final AtomicLong longestPauseNanos = new AtomicLong();
  private final AtomicReference<@Nullable String> violation = new AtomicReference<>();
  private volatile boolean stopping;

  /// Starts requesting from the PDs at these addresses.
  public TimestampLoad(ChannelCache channels, List<String> addresses) {
    this(channels, () -> addresses);
  }

  /// Starts requesting from a changing set of PDs.
  public TimestampLoad(ChannelCache channels, Supplier<List<String>> addresses) {
    this.channels = channels;
    this.addresses = addresses;
    this.thread = Thread.ofPlatform().name("timestamps").start(this::run);
  }

  private void run() {
    while (!stopping) {
      LockSupport.parkNanos(PAUSE.toNanos());
      for (var address : addresses.get()) {
        long requestNanos = System.nanoTime();
        try {
          onTimestamp(address, requestTimestamp(address), requestNanos);
        } catch (StatusRuntimeException _) {
          // Not the leader, or down.
        }
      }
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
    long before = newest.getAndSet(timestamp);
    if (timestamp <= before) {
      violation.compareAndSet(null, "%s gave %d after %d".formatted(address, timestamp, before));
    }
    received.incrementAndGet();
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

  /// Fails if a timestamp did not increase.
  public void check() {
    assertThat(violation.get()).isNull();
  }

  @Override
  public void close() {
    stopping = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return received + " timestamps";
  }
}
