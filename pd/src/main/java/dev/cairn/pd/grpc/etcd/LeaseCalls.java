package dev.cairn.pd.grpc.etcd;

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
final class LeaseCalls extends LeaseGrpc.LeaseImplBase {
  private final Lead lead;

  LeaseCalls(Lead lead) {
    this.lead = lead;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.grant(request, reply));
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.revoke(request, reply));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> out) {
    return new KeepAliveCall(lead, out);
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.timeToLive(request, reply));
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.leases(reply));
  }
}
