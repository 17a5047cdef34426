package dev.cairn.it.tidb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;

/// Forwards every gRPC call to a store, and keeps the unary Coprocessor calls.
final class RecordingProxy implements AutoCloseable {
  record Exchange(Request request, Response response) {}

  private final BlockingQueue<Exchange> exchanges = new LinkedBlockingQueue<>();
  private final Channel store;
  private final Server server;

  RecordingProxy(int port, Channel store) throws IOException {
    this.store = store;
    var registry =
        new HandlerRegistry() {
          @Override
          public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            var method =
                MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(name)
                    .build();
            return ServerMethodDefinition.create(method, RecordingProxy.this::forward);
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .permitKeepAliveWithoutCalls(true)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .fallbackHandlerRegistry(registry)
            .build()
            .start();
  }

  /// Returns and forgets the calls that have been answered.
  List<Exchange> drain() {
    var drained = new ArrayList<Exchange>();
    exchanges.drainTo(drained);
    return drained;
  }

  private ServerCall.Listener<ByteString> forward(
      ServerCall<ByteString, ByteString> in, Metadata headers) {
    var request = new AtomicReference<ByteString>();
    var out = store.newCall(in.getMethodDescriptor(), CallOptions.DEFAULT);
    in.sendHeaders(new Metadata());
    out.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(ByteString response) {
            if (in.getMethodDescriptor().getFullMethodName().equals("tikvpb.Tikv/Coprocessor")) {
              keep(request.get(), response);
            }
            in.sendMessage(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            in.close(status, new Metadata());
          }
        },
        new Metadata());
    out.request(Integer.MAX_VALUE);
    in.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(ByteString message) {
        request.set(message);
        out.sendMessage(message);
      }

      @Override
      public void onHalfClose() {
        out.halfClose();
      }

      @Override
      public void onCancel() {
        out.cancel("cancelled by the client", null);
      }
    };
  }

  private void keep(ByteString request, ByteString response) {
    try {
      exchanges.add(new Exchange(Request.parseFrom(request), Response.parseFrom(response)));
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString value) {
      return value.newInput();
    }

    @Override
    public ByteString parse(InputStream stream) {
      try {
        return ByteString.readFrom(stream);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
