package dev.cairn.pd.feature.quota;

import dev.cairn.pd.api.grpc.etcd.FlowControlledStream;
import dev.cairn.pd.api.grpc.etcd.LeaderGuard;
import dev.cairn.pd.api.grpc.etcd.MappedCallback;
import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.resource_manager.TokenBucketsRequest;
import kvproto.resource_manager.TokenBucketsResponse;

/// One `AcquireTokenBuckets` stream. It fails once this member is no longer the leader.
final class TokenBucketStream
    implements StreamObserver<TokenBucketsRequest>, EtcdCallback<TokenBucketsResponse> {
  private final LeaderGuard guard;
  private final TokenServer tokens;
  private final FlowControlledStream<TokenBucketsResponse> stream;
  private final AtomicBoolean waitingForClient = new AtomicBoolean();

  TokenBucketStream(
      LeaderGuard guard, TokenServer tokens, StreamObserver<TokenBucketsResponse> out) {
    this.guard = guard;
    this.tokens = tokens;
    this.stream = new FlowControlledStream<>(out);
    var call = (ServerCallStreamObserver<TokenBucketsResponse>) out;
    call.setOnCancelHandler(stream::onCancel);
    call.setOnReadyHandler(this::readNextIfReady);
  }

  @Override
  public void onNext(TokenBucketsRequest requests) {
    var store = guard.store();
    if (store == null) {
      stream.fail(EtcdError.NO_LEADER);
    } else if (stream.beginRequest()) {
      store.range(
          TokenServer.keysOf(requests),
          new MappedCallback<>(this, found -> tokens.acquire(requests, found.getKvsList())));
    }
  }

  @Override
  public void onResponse(TokenBucketsResponse response) {
    stream.send(response);
    waitingForClient.set(true);
    readNextIfReady();
  }

  /// Responses must not pile up for a client that does not read them.
  private void readNextIfReady() {
    if (stream.isReady() && waitingForClient.getAndSet(false)) {
      stream.finishRequest();
    }
  }

  @Override
  public void sendError(EtcdError error) {
    stream.fail(error);
  }

  @Override
  public void onError(Throwable thrown) {
    stream.onCancel();
  }

  @Override
  public void onCompleted() {
    stream.onHalfClose();
  }
}
