package dev.cairn.client.feed;

import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.rpc.channel.StatusText;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataGrpc;
import kvproto.cdcpb.ChangeDataRequest;
import org.jspecify.annotations.Nullable;

/// The streams of one reader over gRPC. Each holds at most two messages that were not polled.
public final class GrpcFeedTransport implements FeedTransport {
  private static final Metadata.Key<String> FEATURES =
      Metadata.Key.of("features", Metadata.ASCII_STRING_MARSHALLER);

  /// Feeds have their own connections, since one allows a limited number of calls, and a store may
  /// close that of a stalled feed.
  private static final int FIRST_LANE = 1_000;

  private static final int LANES = 8;

  private final ClusterConnection connection;
  private final int lane;
  private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /// @param number counts the client's readers
  public GrpcFeedTransport(ClusterConnection connection, int number) {
    this.connection = connection;
    this.lane = FIRST_LANE + Math.floorMod(number, LANES);
  }

  @Override
  public Stream open(long store, Duration timeout) {
    var address = connection.awaitPd(connection.stores().address(store), timeout);
    var channel = connection.channels().channel(address, lane);
    channel.resetConnectBackoff();
    var call =
        new Call(
            store, channel.newCall(ChangeDataGrpc.getEventFeedV2Method(), CallOptions.DEFAULT));
    call.start();
    if (isClosed) {
      call.cancel();
    }
    return call;
  }

  @Override
  public @Nullable Delivery poll(Duration timeout) {
    try {
      var delivery = deliveries.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (delivery != null && delivery.stream() instanceof Call call) {
        call.grpc.request(1);
      }
      return delivery;
    } catch (InterruptedException e) {
      throw Futures.interrupted(e);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    calls.forEach(Call::cancel);
  }

  private final class Call extends ClientCall.Listener<ChangeDataEvent> implements Stream {
    private final long store;
    private final ClientCall<ChangeDataRequest, ChangeDataEvent> grpc;
    private boolean isCancelled;

    Call(long store, ClientCall<ChangeDataRequest, ChangeDataEvent> grpc) {
      this.store = store;
      this.grpc = grpc;
    }

    synchronized void start() {
      var headers = new Metadata();
      headers.put(FEATURES, "stream-multiplexing");
      calls.add(this);
      grpc.start(this, headers);
      grpc.request(2);
    }

    @Override
    public synchronized void send(ChangeDataRequest request) {
      if (!isCancelled) {
        grpc.sendMessage(request);
      }
    }

    @Override
    public synchronized void cancel() {
      isCancelled = true;
      grpc.cancel("the watch no longer needs this stream", null);
    }

    @Override
    public void onMessage(ChangeDataEvent message) {
      deliveries.add(new Delivery(this, message, "", false));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      calls.remove(this);
      var code = status.getCode();
      if (code == Status.Code.UNAVAILABLE) {
        connection.stores().onWrongAddress(store);
      }
      deliveries.add(
          new Delivery(this, null, StatusText.of(status), code == Status.Code.PERMISSION_DENIED));
    }
  }
}
