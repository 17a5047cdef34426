package dev.cairn.server.feature.feed;

import dev.cairn.cdc.FeedSink;
import dev.cairn.cdc.FeedStream;
import dev.cairn.cdc.FeedWorker;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.AccessControl;
import dev.cairn.server.grpc.GrpcServer;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.Objects;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataGrpc;
import kvproto.cdcpb.ChangeDataRequest;
import org.jspecify.annotations.Nullable;

/// Serves `cdcpb.ChangeData`. Thread-safe.
final class ChangeDataService implements BindableService {
  private static final Metadata.Key<String> FEATURES =
      Metadata.Key.of("features", Metadata.ASCII_STRING_MARSHALLER);
  private static final String MULTIPLEXING = "stream-multiplexing";

  private final @Nullable AccessControl access;
  private final RawFormat format;
  private volatile @Nullable Attached attached;

  private record Attached(FeedWorker worker, GrpcServer server) {}

  /// @param access null without roles
  ChangeDataService(@Nullable AccessControl access, RawFormat format) {
    this.access = access;
    this.format = format;
  }

  /// Starts to serve; until then calls fail with UNAVAILABLE.
  void attach(FeedWorker worker, GrpcServer server) {
    attached = new Attached(worker, server);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(ChangeDataGrpc.getServiceDescriptor())
        .addMethod(ChangeDataGrpc.getEventFeedMethod(), (call, _) -> start(call, ""))
        .addMethod(
            ChangeDataGrpc.getEventFeedV2Method(),
            (call, headers) ->
                start(call, Objects.requireNonNullElse(headers.get(FEATURES), "").strip()))
        .build();
  }

  private ServerCall.Listener<ChangeDataRequest> start(
      ServerCall<ChangeDataRequest, ChangeDataEvent> call, String features) {
    var current = attached;
    if (current == null) {
      call.close(Status.UNAVAILABLE.withDescription("the store is starting"), new Metadata());
    } else if (!features.isEmpty() && !features.equals(MULTIPLEXING)) {
      call.close(
          Status.UNIMPLEMENTED.withDescription("the only feature is " + MULTIPLEXING),
          new Metadata());
    } else {
      call.sendHeaders(new Metadata());
      var sink =
          new Sink(
              call,
              current.server,
              access == null ? null : new FeedAuthorizer(access, format, call));
      return new Requests(current.worker, current.worker.open(sink, !features.isEmpty()), sink);
    }
    return new ServerCall.Listener<>() {};
  }

  /// A client that has finished sending keeps its subscriptions.
  private static final class Requests extends ServerCall.Listener<ChangeDataRequest> {
    private final FeedWorker worker;
    private final FeedStream stream;
    private final Sink sink;

    Requests(FeedWorker worker, FeedStream stream, Sink sink) {
      this.worker = worker;
      this.stream = stream;
      this.sink = sink;
    }

    @Override
    public void onMessage(ChangeDataRequest request) {
      var denial = sink.authorizer == null ? null : sink.authorizer.check(request);
      if (denial != null) {
        sink.close(denial);
      } else if (request.hasNotifyTxnStatus()) {
        sink.close(Status.UNIMPLEMENTED.withDescription("notify_txn_status is not supported"));
      } else {
        worker.onRequest(stream, request);
      }
    }

    @Override
    public void onReady() {
      worker.onReady(stream);
    }

    @Override
    public void onCancel() {
      worker.onClosed(stream);
    }

    @Override
    public void onComplete() {
      worker.onClosed(stream);
    }
  }

  private static final class Sink implements FeedSink {
    private final ServerCall<?, ChangeDataEvent> call;
    private final GrpcServer server;
    private final @Nullable FeedAuthorizer authorizer;
    private boolean isClosed;

    Sink(
        ServerCall<?, ChangeDataEvent> call,
        GrpcServer server,
        @Nullable FeedAuthorizer authorizer) {
      this.call = call;
      this.server = server;
      this.authorizer = authorizer;
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public synchronized void send(ChangeDataEvent message) {
      if (authorizer != null && authorizer.hasRoleChanged()) {
        close(Status.UNAVAILABLE.withDescription("the caller's role has changed; subscribe again"));
      } else if (!isClosed) {
        call.sendMessage(message);
      }
    }

    @Override
    public void requestNext() {
      call.request(1);
    }

    @Override
    public void disconnect() {
      server.disconnect(call.getAttributes());
    }

    synchronized void close(Status status) {
      if (!isClosed) {
        isClosed = true;
        call.close(status, new Metadata());
      }
    }
  }
}
