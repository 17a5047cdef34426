package dev.cairn.pd.api.grpc.etcd;

import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseGrantResponse;
import kvproto.etcdserverpb.LeaseGrpc;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseKeepAliveResponse;
import kvproto.etcdserverpb.LeaseLeasesRequest;
import kvproto.etcdserverpb.LeaseLeasesResponse;
import kvproto.etcdserverpb.LeaseRevokeRequest;
import kvproto.etcdserverpb.LeaseRevokeResponse;
import kvproto.etcdserverpb.LeaseTimeToLiveRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveResponse;

/// The `etcdserverpb.Lease` service. Thread-safe.
final class EtcdLeaseService extends LeaseGrpc.LeaseImplBase {
  private final LeaderGuard guard;

  EtcdLeaseService(LeaderGuard guard) {
    this.guard = guard;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
    guard.callUnary(out, (store, callback) -> store.grant(request, callback));
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
    guard.callUnary(out, (store, callback) -> store.revoke(request, callback));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> out) {
    return new LeaseKeepAliveStream(guard, out);
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> out) {
    guard.callUnary(out, (store, callback) -> store.timeToLive(request, callback));
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> out) {
    guard.callUnary(out, (store, callback) -> store.leases(callback));
  }
}
