package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.WatchSink;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;

/// Serves a server-streaming RPC from one etcd watch. Thread-safe.
final class SingleWatch<T> implements WatchSink {
  private final ServerCallStreamObserver<T> out;
  private final Function<WatchResponse, T> convert;
  private boolean ended;

  private SingleWatch(StreamObserver<T> out, Function<WatchResponse, T> convert) {
    this.out = (ServerCallStreamObserver<T>) out;
    this.convert = convert;
  }

  /// `convert` receives each batch of events and, if the watch starts before the compaction
  /// revision, a last response with that revision.
  static <T> void start(
      LeaderGuard guard,
      WatchCreateRequest watch,
      StreamObserver<T> out,
      Function<WatchResponse, T> convert) {
    var sink = new SingleWatch<>(out, convert);
    var store = guard.store();
    if (store == null) {
      sink.end(EtcdError.NO_LEADER);
      return;
    }
    var stream = store.watch(sink);
    sink.out.setOnReadyHandler(stream::resume);
    sink.out.setOnCancelHandler(() -> {
      sink.onCancel();
      stream.close();
    });
    sink.out.setOnCloseHandler(stream::close);
    stream.request(WatchRequest.newBuilder().setCreateRequest(watch).build(), () -> {});
  }

  @Override
  public synchronized boolean isReady() {
    return !ended && out.isReady();
  }

  @Override
  public synchronized void send(WatchResponse response) {
    if (ended) {
      return;
    }
    if (response.getCompactRevision() != 0) {
      out.onNext(convert.apply(response));
      end(EtcdError.COMPACTED);
    } else if (response.getCanceled()) {
      ended = true;
      out.onError(
          Status.INVALID_ARGUMENT.withDescription(response.getCancelReason()).asRuntimeException());
    } else if (response.getEventsCount() > 0) {
      out.onNext(convert.apply(response));
    }
  }

  @Override
  public synchronized void end(EtcdError error) {
    if (!ended) {
      ended = true;
      out.onError(LeaderGuard.status(error));
    }
  }

  private synchronized void onCancel() {
    ended = true;
  }
}
