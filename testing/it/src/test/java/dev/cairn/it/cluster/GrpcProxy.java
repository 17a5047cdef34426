package dev.cairn.it.cluster;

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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Forwards every gRPC call to a server, without its headers, and shows the messages to a filter.
public final class GrpcProxy implements AutoCloseable {
  /// Sees the messages of one call. Requests and responses arrive on different threads.
  public interface Filter {
    /// What to send to the server. A unary call whose request is dropped gets no response.
    Optional<ByteString> onRequest(ByteString request) throws InvalidProtocolBufferException;

    /// Called before the client gets the response.
    void onResponse(ByteString response) throws InvalidProtocolBufferException;
  }

  private final Channel target;
  private final Function<String, Filter> filters;
  private final Server server;

  /// @param filters creates the filter of a call from its method, such as `tikvpb.Tikv/KvGet`
  public GrpcProxy(int port, Channel target, Function<String, Filter> filters) throws IOException {
    this.target = target;
    this.filters = filters;
    var registry =
        new HandlerRegistry() {
          @Override
          public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            var method =
                MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(name)
                    .build();
            return ServerMethodDefinition.create(method, (call, _) -> new Forwarding(call));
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

  @Override
  public void close() {
    server.shutdownNow();
  }

  /// One call. The server learns of it with the first request that passes.
  private final class Forwarding extends ServerCall.Listener<ByteString> {
    private final ServerCall<ByteString, ByteString> in;
    private final ClientCall<ByteString, ByteString> out;
    private final Filter filter;
    private boolean isStarted;

    Forwarding(ServerCall<ByteString, ByteString> in) {
      this.in = in;
      out = target.newCall(in.getMethodDescriptor(), CallOptions.DEFAULT);
      filter = filters.apply(in.getMethodDescriptor().getFullMethodName());
      in.request(Integer.MAX_VALUE);
    }

    @Override
    public void onMessage(ByteString request) {
      try {
        filter.onRequest(request).ifPresent(this::send);
      } catch (InvalidProtocolBufferException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void send(ByteString request) {
      if (!isStarted) {
        isStarted = true;
        in.sendHeaders(new Metadata());
        out.start(new Responses(in, filter), new Metadata());
        out.request(Integer.MAX_VALUE);
      }
      out.sendMessage(request);
    }

    @Override
    public void onHalfClose() {
      if (isStarted) {
        out.halfClose();
      }
    }

    @Override
    public void onCancel() {
      out.cancel("cancelled by the client", null);
    }
  }

  private static final class Responses extends ClientCall.Listener<ByteString> {
    private final ServerCall<ByteString, ByteString> in;
    private final Filter filter;

    Responses(ServerCall<ByteString, ByteString> in, Filter filter) {
      this.in = in;
      this.filter = filter;
    }

    @Override
    public void onMessage(ByteString response) {
      try {
        filter.onResponse(response);
      } catch (InvalidProtocolBufferException e) {
        throw new UncheckedIOException(e);
      }
      in.sendMessage(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      in.close(status, new Metadata());
    }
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
