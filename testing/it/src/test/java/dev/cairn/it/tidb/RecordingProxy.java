package dev.cairn.it.tidb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.it.cluster.GrpcProxy;
import io.grpc.Channel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import kvproto.coprocessor.Request;
import kvproto.coprocessor.Response;

/// Forwards every gRPC call to a store, and keeps the unary Coprocessor calls.
final class RecordingProxy implements AutoCloseable {
  record Exchange(Request request, Response response) {}

  private final BlockingQueue<Exchange> exchanges = new LinkedBlockingQueue<>();
  private final GrpcProxy proxy;

  RecordingProxy(int port, Channel store) throws IOException {
    proxy = new GrpcProxy(port, store, this::filter);
  }

  /// Returns and forgets the calls that have been answered.
  List<Exchange> drain() {
    var drained = new ArrayList<Exchange>();
    exchanges.drainTo(drained);
    return drained;
  }

  private GrpcProxy.Filter filter(String method) {
    return new GrpcProxy.Filter() {
      private volatile ByteString request = ByteString.EMPTY;

      @Override
      public Optional<ByteString> onRequest(ByteString message) {
        request = message;
        return Optional.of(message);
      }

      @Override
      public void onResponse(ByteString response) throws InvalidProtocolBufferException {
        if (method.equals("tikvpb.Tikv/Coprocessor")) {
          exchanges.add(new Exchange(Request.parseFrom(request), Response.parseFrom(response)));
        }
      }
    };
  }

  @Override
  public void close() {
    proxy.close();
  }
}
