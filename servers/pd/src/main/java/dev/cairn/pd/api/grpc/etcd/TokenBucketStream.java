package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.resourcegroup.ResourceGroups;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import kvproto.resource_manager.TokenBucketsRequest;
import kvproto.resource_manager.TokenBucketsResponse;

/// One `AcquireTokenBuckets` stream. No group has a limit, so every request is granted in full.
///
/// Thread: the call's event loop.
final class TokenBucketStream implements StreamObserver<TokenBucketsRequest> {
  private final ServerCallStreamObserver<TokenBucketsResponse> out;
  private boolean waitingForClient;

  TokenBucketStream(StreamObserver<TokenBucketsResponse> out) {
    this.out = (ServerCallStreamObserver<TokenBucketsResponse>) out;
    this.out.disableAutoRequest();
    this.out.setOnCancelHandler(() -> {});
    this.out.setOnReadyHandler(this::readNextIfReady);
    this.out.request(1);
  }

  @Override
  public void onNext(TokenBucketsRequest requests) {
    var responses = TokenBucketsResponse.newBuilder();
    for (var request : requests.getRequestsList()) {
      var response =
          responses.addResponsesBuilder().setResourceGroupName(request.getResourceGroupName());
      if (request.hasKeyspaceId()) {
        response.setKeyspaceId(request.getKeyspaceId());
      }
      for (var item : request.getRuItems().getRequestRUList()) {
        response
            .addGrantedRUTokensBuilder()
            .getGrantedTokensBuilder()
            .setSettings(ResourceGroups.UNLIMITED)
            .setTokens(item.getValue());
      }
    }
    out.onNext(responses.build());
    waitingForClient = true;
    readNextIfReady();
  }

  /// Responses must not pile up for a client that does not read them.
  private void readNextIfReady() {
    if (waitingForClient && out.isReady()) {
      waitingForClient = false;
      out.request(1);
    }
  }

  @Override
  public void onError(Throwable thrown) {}

  @Override
  public void onCompleted() {
    out.onCompleted();
  }
}
