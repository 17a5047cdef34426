package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.Invariant;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.util.Iterator;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.ResponseOp;
import kvproto.etcdserverpb.TxnResponse;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;
import kvproto.mvccpb.KeyValue;

/// Executes one request as one revision: updates the map at once and collects the same changes in a
/// metadata batch. Each operation sees the earlier ones. The request has passed
/// [EtcdRequestValidator] and [PreconditionChecker], so it cannot fail partway.
///
/// Not thread-safe.
final class EtcdWriteTxn {
  private final RevisionedMap map;
  private final Lessor leases;
  private final MetaBatch batch = new MetaBatch();
  private final long revision;
  private int subRevision;

  EtcdWriteTxn(RevisionedMap map, Lessor leases) {
    this.map = map;
    this.leases = leases;
    this.revision = map.revision() + 1;
  }

  /// The changes to persist.
  MetaBatch batch() {
    return batch;
  }

  RangeResponse range(RangeRequest request) {
    return RangeEvaluator.evaluate(request, map).setHeader(header()).build();
  }

  /// `ignore_value` and `ignore_lease` have no effect if an earlier operation deleted the key.
  PutResponse put(PutRequest request) {
    var old = map.get(request.getKey(), map.revision());
    var response = PutResponse.newBuilder();
    if (request.getPrevKv() && old != null) {
      response.setPrevKv(old);
    }
    var pair =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setLease(request.getLease())
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1);
    if (old != null) {
      pair.setCreateRevision(old.getCreateRevision()).setVersion(old.getVersion() + 1);
      if (request.getIgnoreValue()) {
        pair.setValue(old.getValue());
      }
      if (request.getIgnoreLease()) {
        pair.setLease(old.getLease());
      }
      leases.detach(old.getLease(), old.getKey());
    }
    leases.attach(pair.getLease(), pair.getKey());
    addEvent(EventType.PUT, pair);
    return response.setHeader(header()).build();
  }

  DeleteRangeResponse delete(DeleteRangeRequest request) {
    var range = RevisionedMap.rangeOf(request.getKey(), request.getRangeEnd());
    var old = map.range(range, map.revision());
    old.forEach(this::delete);
    var response = DeleteRangeResponse.newBuilder().setDeleted(old.size());
    if (request.getPrevKv()) {
      response.addAllPrevKvs(old);
    }
    return response.setHeader(header()).build();
  }

  TxnResponse txn(TxnPath path) {
    return executeOps(path).setHeader(header()).build();
  }

  /// Creates a lease; the id must be unused.
  Lessor.Lease grant(long id, long ttl) {
    var lease = leases.add(id, ttl);
    batch.put(MetaKeys.etcdLease(id), lease.ttl());
    return lease;
  }

  /// Revokes an existing lease and deletes its keys.
  void revoke(long id) {
    var lease = Invariant.present(leases.get(id), "the lease to revoke");
    for (Key key : lease.keys()) {
      var pair = map.get(ByteString.copyFrom(key.bytes()), map.revision());
      if (pair != null) {
        delete(pair);
      }
    }
    leases.remove(id);
    batch.delete(MetaKeys.etcdLease(id));
  }

  /// An operation's response header holds only the revision; a nested transaction's header is
  /// empty.
  private TxnResponse.Builder executeOps(TxnPath path) {
    var response = TxnResponse.newBuilder().setSucceeded(path.succeeded());
    Iterator<TxnPath> nested = path.nested().iterator();
    for (RequestOp op : path.ops()) {
      var opResponse = ResponseOp.newBuilder();
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> opResponse.setResponseRange(range(op.getRequestRange()));
        case REQUEST_PUT -> opResponse.setResponsePut(put(op.getRequestPut()));
        case REQUEST_DELETE_RANGE ->
            opResponse.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        case REQUEST_TXN ->
            opResponse.setResponseTxn(
                executeOps(nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
        case REQUEST_NOT_SET -> {}
      }
      response.addResponses(opResponse);
    }
    return response;
  }

  private void delete(KeyValue pair) {
    leases.detach(pair.getLease(), pair.getKey());
    addEvent(
        EventType.DELETE, KeyValue.newBuilder().setKey(pair.getKey()).setModRevision(revision));
  }

  private void addEvent(EventType type, KeyValue.Builder pair) {
    var event = Event.newBuilder().setType(type).setKv(pair).build();
    map.add(new KeyVersion(new Revision(revision, subRevision), event));
    batch.put(MetaKeys.etcdEvent(revision, subRevision), event.toByteArray());
    subRevision++;
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(map.revision()).build();
  }
}
