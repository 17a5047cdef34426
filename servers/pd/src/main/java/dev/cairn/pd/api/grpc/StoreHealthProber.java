package dev.cairn.pd.api.grpc;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.locks.LockResolverClient;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.tls.Tls;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Probes all stores in parallel with the gRPC health check (`grpc.health.v1.Health`). Not
/// thread-safe.
public final class StoreHealthProber implements AutoCloseable {
  private final EventLoops eventLoops = EventLoops.open("pd-probes", 1);
  private final ChannelPool channels;
  private Set<String> probedAddresses = Set.of();

  /// Uses its own connections, opened on demand.
  public StoreHealthProber(Env env, Tls tls) {
    this.channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls));
  }

  /// A thread-safe client for GC lock resolution that shares these connections and locates Regions
  /// through `driver`.
  public LockResolverClient lockResolverClient(PlacementDriver driver) {
    return new GrpcLockResolverClient(channels, driver);
  }

  /// A thread-safe reader of peers' log positions that shares these connections.
  public PeerLogReader peerLogReader() {
    return new GrpcPeerLogReader(channels);
  }

  /// The connections to the stores. Thread-safe.
  public ChannelPool channels() {
    return channels;
  }

  @Override
  public void close() {
    channels.close();
    eventLoops.close();
  }

  /// Probes the stores, given as addresses by id. `done` is called once with the ids that reported
  /// SERVING within `timeout`, and must not block.
  public void probe(Map<Long, String> addresses, Duration timeout, Consumer<Set<Long>> done) {
    // gRPC would keep reconnecting to a removed store for half an hour.
    probedAddresses.stream()
        .filter(previous -> !addresses.containsValue(previous))
        .forEach(channels::drop);
    probedAddresses = Set.copyOf(addresses.values());
    Set<Long> serving = ConcurrentHashMap.newKeySet();
    if (addresses.isEmpty()) {
      done.accept(serving);
      return;
    }
    var remaining = new AtomicInteger(addresses.size());
    addresses.forEach((store, address) ->
        probe(
            address,
            timeout,
            new ProbeObserver(
                store,
                serving,
                () -> {
                  if (remaining.decrementAndGet() == 0) {
                    done.accept(serving);
                  }
                })));
  }

  private void probe(String address, Duration timeout, ProbeObserver observer) {
    try {
      HealthGrpc.newStub(channels.channel(address))
          .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .check(HealthCheckRequest.getDefaultInstance(), observer);
    } catch (CairnException | IllegalArgumentException e) {
      // Stores report their own addresses, which may be malformed.
      observer.onError(e);
    }
  }

  private record ProbeObserver(long store, Set<Long> serving, Runnable onFinished)
      implements StreamObserver<HealthCheckResponse> {
    @Override
    public void onNext(HealthCheckResponse response) {
      if (response.getStatus() == ServingStatus.SERVING) {
        serving.add(store);
      }
    }

    @Override
    public void onError(Throwable thrown) {
      // A failed probe just leaves the store out of the serving set.
      onFinished.run();
    }

    @Override
    public void onCompleted() {
      onFinished.run();
    }
  }
}
