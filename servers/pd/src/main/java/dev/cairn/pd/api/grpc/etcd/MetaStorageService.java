package dev.cairn.pd.api.grpc.etcd;

import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.meta_storagepb.DeleteRequest;
import kvproto.meta_storagepb.DeleteResponse;
import kvproto.meta_storagepb.Error;
import kvproto.meta_storagepb.ErrorType;
import kvproto.meta_storagepb.Event;
import kvproto.meta_storagepb.GetRequest;
import kvproto.meta_storagepb.GetResponse;
import kvproto.meta_storagepb.KeyValue;
import kvproto.meta_storagepb.MetaStorageGrpc;
import kvproto.meta_storagepb.PutRequest;
import kvproto.meta_storagepb.PutResponse;
import kvproto.meta_storagepb.ResponseHeader;
import kvproto.meta_storagepb.WatchRequest;
import kvproto.meta_storagepb.WatchResponse;

/// The `meta_storagepb.MetaStorage` service: a second protocol for the keys of the etcd API.
/// Thread-safe.
final class MetaStorageService extends MetaStorageGrpc.MetaStorageImplBase {
  private final LeaderGuard guard;

  MetaStorageService(LeaderGuard guard) {
    this.guard = guard;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> out) {
    var range =
        RangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setLimit(request.getLimit())
            .setRevision(request.getRevision())
            .build();
    guard.callUnary(
        out,
        (store, callback) ->
            store.range(range, new MappedCallback<>(callback, MetaStorageService::toGetResponse)));
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> out) {
    var put =
        kvproto.etcdserverpb.PutRequest.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setLease(request.getLease())
            .setPrevKv(request.getPrevKv())
            .build();
    guard.callUnary(
        out,
        (store, callback) ->
            store.put(put, new MappedCallback<>(callback, MetaStorageService::toPutResponse)));
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> out) {
    var delete =
        DeleteRangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setPrevKv(request.getPrevKv())
            .build();
    guard.callUnary(
        out,
        (store, callback) ->
            store.deleteRange(
                delete, new MappedCallback<>(callback, MetaStorageService::toDeleteResponse)));
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setStartRevision(request.getStartRevision())
            .setPrevKv(request.getPrevKv())
            .build();
    SingleWatch.start(guard, watch, out, MetaStorageService::toWatchResponse);
  }

  private static GetResponse toGetResponse(RangeResponse found) {
    var response =
        GetResponse.newBuilder()
            .setHeader(header(found.getHeader()))
            .setMore(found.getMore())
            .setCount(found.getCount());
    found.getKvsList().forEach(pair -> response.addKvs(keyValue(pair)));
    return response.build();
  }

  private static PutResponse toPutResponse(kvproto.etcdserverpb.PutResponse written) {
    var response = PutResponse.newBuilder().setHeader(header(written.getHeader()));
    if (written.hasPrevKv()) {
      response.setPrevKv(keyValue(written.getPrevKv()));
    }
    return response.build();
  }

  private static DeleteResponse toDeleteResponse(DeleteRangeResponse deleted) {
    var response =
        DeleteResponse.newBuilder()
            .setHeader(header(deleted.getHeader()))
            .setDeleted(deleted.getDeleted());
    deleted.getPrevKvsList().forEach(pair -> response.addPrevKvs(keyValue(pair)));
    return response.build();
  }

  private static WatchResponse toWatchResponse(kvproto.etcdserverpb.WatchResponse changes) {
    var header = header(changes.getHeader());
    if (changes.getCompactRevision() != 0) {
      header.setError(
          Error.newBuilder()
              .setType(ErrorType.DATA_COMPACTED)
              .setMessage("revisions before " + changes.getCompactRevision() + " are compacted"));
    }
    var response =
        WatchResponse.newBuilder()
            .setHeader(header)
            .setCompactRevision(changes.getCompactRevision());
    for (var change : changes.getEventsList()) {
      var event =
          Event.newBuilder().setTypeValue(change.getTypeValue()).setKv(keyValue(change.getKv()));
      if (change.hasPrevKv()) {
        event.setPrevKv(keyValue(change.getPrevKv()));
      }
      response.addEvents(event);
    }
    return response.build();
  }

  private static ResponseHeader.Builder header(kvproto.etcdserverpb.ResponseHeader header) {
    return ResponseHeader.newBuilder()
        .setClusterId(header.getClusterId())
        .setRevision(header.getRevision());
  }

  private static KeyValue keyValue(kvproto.mvccpb.KeyValue pair) {
    return KeyValue.newBuilder()
        .setKey(pair.getKey())
        .setValue(pair.getValue())
        .setCreateRevision(pair.getCreateRevision())
        .setModRevision(pair.getModRevision())
        .setVersion(pair.getVersion())
        .setLease(pair.getLease())
        .build();
  }
}
