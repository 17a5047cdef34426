package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.internal.transport.SendOutcome;
import dev.cairn.client.internal.transport.StoreTransport;
import dev.cairn.client.internal.transport.TransportContext;
import dev.cairn.client.policy.BreakerState;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Only a store's failures count against its circuit breaker.
final class OwnFailuresTest {
  private static final int FAILURES = 5;

  @RegisterExtension final FakeCluster cluster = new FakeCluster();
  private final AtomicLong pausedNanos = new AtomicLong();

  /// How long the client is paused each time that it reads the clock.
  private volatile Duration pause = Duration.ZERO;

  private final Clock clock =
      new Clock() {
        @Override
        public long monotonicNanos() {
          return System.nanoTime() + pausedNanos.addAndGet(pause.toNanos());
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }
      };

  @Test
  void aResponseForWhichTheClientHasNoMemory() {
    assertClosedAfter(
        List.of(new WithoutMemory()),
        transport ->
            assertThat(failedGets(transport))
                .allSatisfy(
                    reason -> assertThat(reason).contains("this client has failed", "heap")));
  }

  @Test
  void aStoreThatIsShortOfMemory() {
    assertClosedAfter(
        List.of(),
        transport -> {
          cluster.store.script =
              _ -> {
                throw Status.RESOURCE_EXHAUSTED.asRuntimeException();
              };
          assertThat(failedGets(transport)).containsOnly("RESOURCE_EXHAUSTED");
        });
  }

  @Test
  void requestsThatExpireDuringAPauseOfTheClient() {
    assertClosedAfter(
        List.of(),
        transport -> {
          cluster.store.script = _ -> null;
          pause = Duration.ofMinutes(2);
          assertThat(failedGets(transport)).containsOnly("a request timed out");
        });
  }

  private void assertClosedAfter(
      List<ClientInterceptor> interceptors, Consumer<StoreTransport> requests) {
    var client = cluster.connect();
    // Finds the store's address.
    var _ = client.raw().get("a");
    var connection = client.connection();
    var loops = connection.eventLoops();
    try (var channels =
            new ChannelPool(
                loops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT, null, interceptors);
        var transport =
            new StoreTransport(
                connection.stores(),
                new TransportContext(
                    loops, channels, clock, Duration.ofSeconds(10), ClientMetrics.NONE),
                connection.router().leaderSearch())) {
      requests.accept(transport);
    }
    assertThat(client.breakerStates()).containsEntry(1L, BreakerState.CLOSED);
  }

  private static List<String> failedGets(StoreTransport transport) {
    return Stream.generate(() -> get(transport).join().reason()).limit(FAILURES).toList();
  }

  private static CompletableFuture<SendOutcome<RawGetResponse>> get(StoreTransport transport) {
    return transport.send(
        1, TikvGrpc.getRawGetMethod(), RawGetRequest.getDefaultInstance(), Duration.ofMinutes(1));
  }

  /// Fails where gRPC parses a response.
  private static final class WithoutMemory implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(R message) {
                  throw new OutOfMemoryError("Java heap space");
                }
              },
              headers);
        }
      };
    }
  }
}
