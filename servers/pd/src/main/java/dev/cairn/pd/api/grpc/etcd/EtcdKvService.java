package dev.cairn.pd.api.grpc.etcd;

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
final class EtcdKvService extends KVGrpc.KVImplBase {
  private final LeaderGuard guard;

  EtcdKvService(LeaderGuard guard) {
    this.guard = guard;
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
    guard.callUnary(out, (store, callback) -> store.range(request, callback));
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> out) {
    guard.callUnary(out, (store, callback) -> store.put(request, callback));
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> out) {
    guard.callUnary(out, (store, callback) -> store.deleteRange(request, callback));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> out) {
    guard.callUnary(out, (store, callback) -> store.txn(request, callback));
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> out) {
    guard.callUnary(out, (store, callback) -> store.compact(request, callback));
  }
}
