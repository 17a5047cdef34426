package dev.cairn.pd.grpc;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.tls.Tls;
import dev.cairn.pd.collection.Leaders;
import dev.cairn.pd.driver.Driver;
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
public final class StoreProbes implements AutoCloseable {
  private final EventLoops eventLoops = EventLoops.open("pd-probes", 1);
  private final ChannelPool channels;
  private Set<String> asked = Set.of();

  /// Uses its own connections, opened on demand.
  public StoreProbes(Env env, Tls tls) {
    this.channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(tls));
  }

  /// A thread-safe client for GC lock resolution that shares these connections and locates Regions
  /// through `driver`.
  public Leaders leaders(Driver driver) {
    return new TransactionCalls(channels, driver);
  }

  @Override
  public void close() {
    channels.close();
    eventLoops.close();
  }

  /// Probes the stores, given as addresses by id. `done` is called once with the ids that reported
  /// SERVING within `timeout`, and must not block.
  public void ask(Map<Long, String> addresses, Duration timeout, Consumer<Set<Long>> done) {
    // gRPC would keep reconnecting to a removed store for half an hour.
    asked.stream().filter(one -> !addresses.containsValue(one)).forEach(channels::drop);
    asked = Set.copyOf(addresses.values());
    Set<Long> serving = ConcurrentHashMap.newKeySet();
    if (addresses.isEmpty()) {
      done.accept(serving);
      return;
    }
    var open = new AtomicInteger(addresses.size());
    addresses.forEach((store, address) ->
        ask(
            address,
            timeout,
            new Answer(
                store,
                serving,
                () -> {
                  if (open.decrementAndGet() == 0) {
                    done.accept(serving);
                  }
                })));
  }

  private void ask(String address, Duration timeout, Answer answer) {
    try {
      HealthGrpc.newStub(channels.channel(address))
          .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .check(HealthCheckRequest.getDefaultInstance(), answer);
    } catch (CairnException | IllegalArgumentException e) {
      // Stores report their own addresses, which may be malformed.
      answer.onError(e);
    }
  }

  private record Answer(long store, Set<Long> serving, Runnable ended)
      implements StreamObserver<HealthCheckResponse> {
    @Override
    public void onNext(HealthCheckResponse answer) {
      if (answer.getStatus() == ServingStatus.SERVING) {
        serving.add(store);
      }
    }

    @Override
    public void onError(Throwable thrown) {
      // A failed probe just leaves the store out of the serving set.
      ended.run();
    }

    @Override
    public void onCompleted() {
      ended.run();
    }
  }
}
