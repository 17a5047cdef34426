package dev.cairn.pd.api.grpc.etcd;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.AuthGrpc;
import kvproto.etcdserverpb.AuthenticateRequest;
import kvproto.etcdserverpb.AuthenticateResponse;

/// The `etcdserverpb.Auth` service. Reports that authentication is disabled, so that a client with
/// credentials continues without them. Other RPCs return UNIMPLEMENTED. Thread-safe.
final class EtcdAuthService extends AuthGrpc.AuthImplBase {
  @Override
  public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
    out.onError(
        Status.FAILED_PRECONDITION
            .withDescription("etcdserver: authentication is not enabled")
            .asRuntimeException());
  }
}
