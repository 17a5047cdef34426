package dev.cairn.client;

import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC server on a loopback port that counts its connections.
final class FakeServer implements AutoCloseable {
  private final AtomicInteger connections = new AtomicInteger();
  private final Server server;

  FakeServer(ServerServiceDefinition... services) {
    var counter =
        new ServerTransportFilter() {
          @Override
          public Attributes transportReady(Attributes attributes) {
            connections.incrementAndGet();
            return attributes;
          }

          @Override
          public void transportTerminated(@Nullable Attributes attributes) {
            if (attributes != null) {
              connections.decrementAndGet();
            }
          }
        };
    try {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .directExecutor()
              .addTransportFilter(counter)
              .addServices(List.of(services))
              .build()
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// An observer that passes each message to `handler`.
  static <Q> StreamObserver<Q> onEach(Consumer<Q> handler) {
    return new StreamObserver<>() {
      @Override
      public void onNext(Q message) {
        handler.accept(message);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  static <R> void respond(StreamObserver<R> observer, R response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  int connections() {
    return connections.get();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
