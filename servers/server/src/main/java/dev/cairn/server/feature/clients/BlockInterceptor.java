package dev.cairn.server.feature.clients;

import com.google.protobuf.ByteString;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.handler.KeyScope;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import kvproto.cairnpb.RestoreWriteRequest;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.IngestRequest;
import kvproto.import_sstpb.MultiIngestRequest;
import org.jspecify.annotations.Nullable;

/// Applies the [Blocks] to the services outside the RPC table, and ends the open streams that a new
/// block covers.
///
/// A keyspace's state stops its change feeds and imports. Backups, restores and repairs pass it.
/// Thread-safe.
final class BlockInterceptor implements ServerInterceptor {
  /// Services and methods that carry no values. PD, other stores and the command that unblocks call
  /// them, and may have a blocked client's name.
  private static final Set<String> PASSING =
      Set.of(
          "tikvpb.Tikv", // each of its requests is checked
          "cairnpb.StoreClients",
          "cairnpb.StoreFences",
          "deadlock.Deadlock",
          "diagnosticspb.Diagnostics",
          "debugpb.Debug/RegionInfo",
          "logbackup.LogBackup/GetLastFlushTSOfRegion",
          "logbackup.LogBackup/SubscribeFlushEvent");

  private final Supplier<Blocks> blocks;
  private final boolean hasKeyspaces;
  private final LongFunction<ByteString> regionStart;
  private final Set<Call<?, ?>> streams = ConcurrentHashMap.newKeySet();

  /// @param regionStart the start key of a Region that the store leads; otherwise empty
  BlockInterceptor(
      Supplier<Blocks> blocks, boolean hasKeyspaces, LongFunction<ByteString> regionStart) {
    this.blocks = blocks;
    this.hasKeyspaces = hasKeyspaces;
    this.regionStart = regionStart;
  }

  /// Ends the streams that the current blocks cover.
  void checkStreams() {
    streams.forEach(stream -> {
      var _ = stream.check();
    });
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> original, Metadata headers, ServerCallHandler<Q, R> next) {
    var method = original.getMethodDescriptor();
    if (PASSING.contains(String.valueOf(method.getServiceName()))
        || PASSING.contains(method.getFullMethodName())) {
      return next.startCall(original, headers);
    }
    var call = new Call<>(original);
    // Before the check, so that no block is missed in between.
    if (method.getType() != MethodType.UNARY) {
      streams.add(call);
    }
    return new Listener<>(
        call, call.check() ? next.startCall(call, headers) : new ServerCall.Listener<>() {});
  }

  /// A key in the keyspace that a request reads or writes; empty if no keyspace's state stops it.
  private ByteString keyOf(Object request) {
    return switch (request) {
      case ChangeDataRequest feed when !feed.hasDeregister() ->
          new KeyScope(_ -> true).key(feed.getStartKey())
              ? feed.getStartKey()
              : regionStart.apply(feed.getRegionId());
      case IngestRequest ingest -> regionStart.apply(ingest.getContext().getRegionId());
      case MultiIngestRequest ingest -> regionStart.apply(ingest.getContext().getRegionId());
      case DuplicateDetectRequest scan -> regionStart.apply(scan.getContext().getRegionId());
      case RestoreWriteRequest write
          when write.getContext().getRequestSource().equals(RequestSources.INGESTION) ->
          regionStart.apply(write.getContext().getRegionId());
      default -> ByteString.EMPTY;
    };
  }

  /// A call that any thread can end. To its handler, that looks like a cancellation.
  private final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final String client = CallerNames.client();
    private final boolean obeysKeyspaces = hasKeyspaces && !CallerNames.ignoresKeyspaceStates();
    private final Set<Integer> keyspaces = new HashSet<>();
    private boolean isClosed;
    private volatile boolean isRefused;

    Call(ServerCall<Q, R> delegate) {
      super(delegate);
    }

    /// Notes the keyspace of a request, and returns whether the call may go on.
    boolean admit(Q request) {
      var key = obeysKeyspaces ? keyOf(request) : ByteString.EMPTY;
      synchronized (this) {
        boolean isNewKeyspace = new KeyScope(keyspaces::add).key(key);
        return isNewKeyspace ? check() : !isRefused;
      }
    }

    /// Ends the call if a block covers it. Returns whether it may go on.
    synchronized boolean check() {
      var reason = isClosed ? null : refusal(blocks.get());
      if (reason != null) {
        isRefused = true;
        close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
      }
      return !isRefused;
    }

    private @Nullable String refusal(Blocks current) {
      var reason = current.ofClient(client);
      for (int keyspace : keyspaces) {
        reason = reason == null ? current.ofKeyspace(keyspace) : reason;
      }
      return reason;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!isRefused) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(R message) {
      if (!isRefused) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!isClosed) {
        isClosed = true;
        super.close(status, trailers);
      }
    }

    @Override
    public boolean isCancelled() {
      return isRefused || super.isCancelled();
    }

    synchronized void onEnd() {
      isClosed = true;
      streams.remove(this);
    }
  }

  private static final class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final Call<Q, ?> call;

    Listener(Call<Q, ?> call, ServerCall.Listener<Q> handler) {
      super(handler);
      this.call = call;
    }

    @Override
    public void onMessage(Q request) {
      if (call.admit(request)) {
        super.onMessage(request);
      }
    }

    @Override
    public void onHalfClose() {
      if (!call.isRefused) {
        super.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      call.onEnd();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      call.onEnd();
      if (call.isRefused) {
        super.onCancel();
      } else {
        super.onComplete();
      }
    }
  }
}
