package dev.cairn.pd.grpc.etcd;

import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.CompactionResponse;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.TxnResponse;

/// The `etcdserverpb.KV` service. Thread-safe.
final class KvCalls extends KVGrpc.KVImplBase {
  private final Lead lead;

  KvCalls(Lead lead) {
    this.lead = lead;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.range(request, reply));
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.put(request, reply));
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.deleteRange(request, reply));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.txn(request, reply));
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
    lead.ask(out, (revisions, reply) -> revisions.compact(request, reply));
  }
}
