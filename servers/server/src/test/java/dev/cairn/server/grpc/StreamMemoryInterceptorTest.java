package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.rpc.tls.Tls;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;

final class StreamMemoryInterceptorTest {
  private static final int MIB = 1 << 20;

  private final StreamMemoryInterceptor interceptor =
      new StreamMemoryInterceptor(
          10 * MIB,
          new ConnectionTracker(
              NioServerSocketChannel.class,
              new LimitedPort(ConnectionLimit.ofProcess(), "--addr"),
              Tls.NONE),
          List.of(new TikvGrpc.TikvImplBase() {}.bindService()));
  private final List<Status> closed = new ArrayList<>();

  private <Q, R> ServerStreamTracer open(MethodDescriptor<Q, R> method) {
    var tracer = interceptor.newServerStreamTracer(method.getFullMethodName(), new Metadata());
    var call =
        new ServerCall<Q, R>() {
          @Override
          public void request(int count) {}

          @Override
          public void sendHeaders(Metadata headers) {}

          @Override
          public void sendMessage(R message) {}

          @Override
          public void close(Status status, Metadata trailers) {
            closed.add(status);
          }

          @Override
          public boolean isCancelled() {
            return false;
          }

          @Override
          public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
          }
        };
    tracer
        .filterContext(Context.ROOT)
        .run(() -> {
          var _ =
              interceptor.interceptCall(
                  call, new Metadata(), (_, _) -> new ServerCall.Listener<>() {});
        });
    return tracer;
  }

  private ServerStreamTracer batchWith(int bytes) {
    var stream = open(TikvGrpc.getBatchCommandsMethod());
    stream.inboundWireSize(bytes);
    return stream;
  }

  @Test
  void theStreamThatPassesTheLimitIsEndedButNotSmallMessagesOrRaft() {
    batchWith(10 * MIB);
    batchWith(1_000);
    open(TikvGrpc.getBatchRaftMethod()).inboundWireSize(20L * MIB);
    assertThat(closed).isEmpty();
    batchWith(MIB).inboundWireSize(MIB);
    assertThat(closed).hasSize(1);
    assertThat(closed.getFirst().getDescription()).contains("limit of 10485760 bytes");
  }

  @Test
  void aCompleteMessageAndAClosedStreamHoldNothing() {
    batchWith(9 * MIB).inboundMessageRead(0, 9L * MIB, 9L * MIB);
    batchWith(9 * MIB).streamClosed(Status.CANCELLED);
    batchWith(10 * MIB);
    assertThat(closed).isEmpty();
  }
}
