package dev.cairn.pd.api.grpc.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.pd.service.etcd.EtcdStore;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.TxnResponse;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.mvccpb.KeyValue;
import kvproto.pdpb.Error;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.EventType;
import kvproto.pdpb.GlobalConfigItem;
import kvproto.pdpb.LoadGlobalConfigRequest;
import kvproto.pdpb.LoadGlobalConfigResponse;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.StoreGlobalConfigRequest;
import kvproto.pdpb.StoreGlobalConfigResponse;
import kvproto.pdpb.WatchGlobalConfigRequest;
import kvproto.pdpb.WatchGlobalConfigResponse;
import org.jspecify.annotations.Nullable;

/// The global config RPCs of `pdpb.PD`, with which TiDB publishes system variables to other tools.
/// The items are etcd keys under `/global/config/`. Thread-safe.
public final class GlobalConfigHandler {
  private static final String ROOT = "/global/config";

  private final LeaderGuard guard;

  public GlobalConfigHandler(EtcdStore store) {
    this.guard = new LeaderGuard(() -> store);
  }

  /// Applies all changes atomically.
  public void store(
      StoreGlobalConfigRequest request, StreamObserver<StoreGlobalConfigResponse> out) {
    var path = checkedPath(request.getConfigPath(), out);
    if (path == null) {
      return;
    }
    var txn = TxnRequest.newBuilder();
    for (var item : request.getChangesList()) {
      if (item.getKind() == EventType.UNRECOGNIZED) {
        refuse(out, "unknown kind " + item.getKindValue() + " of a global config item");
        return;
      }
      txn.addSuccess(toOperation(key(path, item.getName()), item));
    }
    var done = StoreGlobalConfigResponse.getDefaultInstance();
    guard.callUnary(
        out,
        (store, callback) -> store.txn(txn.build(), new MappedCallback<>(callback, _ -> done)));
  }

  /// Loads the named items or, without names, all items under the path.
  public void load(LoadGlobalConfigRequest request, StreamObserver<LoadGlobalConfigResponse> out) {
    var path = checkedPath(request.getConfigPath(), out);
    if (path == null) {
      return;
    }
    var names = request.getNamesList();
    if (names.isEmpty()) {
      var prefix = ByteString.copyFromUtf8(path);
      var range = RangeRequest.newBuilder().setKey(prefix).setRangeEnd(prefixEnd(prefix)).build();
      guard.callUnary(
          out,
          (store, callback) ->
              store.range(range, new MappedCallback<>(callback, GlobalConfigHandler::allItems)));
      return;
    }
    var txn = TxnRequest.newBuilder();
    for (var name : names) {
      txn.addSuccessBuilder().getRequestRangeBuilder().setKey(key(path, name));
    }
    guard.callUnary(
        out,
        (store, callback) ->
            store.txn(
                txn.build(), new MappedCallback<>(callback, found -> namedItems(names, found))));
  }

  public void watch(
      WatchGlobalConfigRequest request, StreamObserver<WatchGlobalConfigResponse> out) {
    var path = checkedPath(request.getConfigPath(), out);
    if (path == null) {
      return;
    }
    var prefix = ByteString.copyFromUtf8(path);
    var watch =
        WatchCreateRequest.newBuilder()
            .setKey(prefix)
            .setRangeEnd(prefixEnd(prefix))
            .setStartRevision(request.getRevision())
            .setPrevKv(true)
            .build();
    SingleWatch.start(guard, watch, out, GlobalConfigHandler::changedItems);
  }

  /// The path to use, or null after failing `out`.
  private static @Nullable String checkedPath(String path, StreamObserver<?> out) {
    if (path.isEmpty() || path.equals(ROOT)) {
      return ROOT + "/";
    }
    if (path.startsWith(ROOT + "/")) {
      return path;
    }
    refuse(out, "config_path must be empty or begin with " + ROOT + "/");
    return null;
  }

  private static void refuse(StreamObserver<?> out, String reason) {
    out.onError(Status.INVALID_ARGUMENT.withDescription(reason).asRuntimeException());
  }

  private static ByteString key(String path, String name) {
    return ByteString.copyFromUtf8(path.endsWith("/") ? path + name : path + "/" + name);
  }

  /// The last byte cannot overflow, because UTF-8 has no byte 0xff.
  private static ByteString prefixEnd(ByteString prefix) {
    byte[] end = prefix.toByteArray();
    end[end.length - 1]++;
    return ByteString.copyFrom(end);
  }

  private static RequestOp toOperation(ByteString key, GlobalConfigItem item) {
    var operation = RequestOp.newBuilder();
    if (item.getKind() == EventType.DELETE) {
      return operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)).build();
    }
    var value = item.getValue().isEmpty() ? item.getPayload() : item.getValueBytes();
    return operation.setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)).build();
  }

  private static LoadGlobalConfigResponse allItems(RangeResponse found) {
    var response =
        LoadGlobalConfigResponse.newBuilder().setRevision(found.getHeader().getRevision());
    found.getKvsList().forEach(pair -> response.addItems(toItem(pair)));
    return response.build();
  }

  private static LoadGlobalConfigResponse namedItems(List<String> names, TxnResponse found) {
    var response =
        LoadGlobalConfigResponse.newBuilder().setRevision(found.getHeader().getRevision());
    for (int i = 0; i < names.size(); i++) {
      var item = response.addItemsBuilder().setName(names.get(i));
      var range = found.getResponses(i).getResponseRange();
      if (range.getKvsCount() == 0) {
        item.setError(
            error(ErrorType.GLOBAL_CONFIG_NOT_FOUND, "key " + names.get(i) + " not found"));
      } else {
        item.setPayload(range.getKvs(0).getValue());
      }
    }
    return response.build();
  }

  private static WatchGlobalConfigResponse changedItems(WatchResponse changes) {
    var header = ResponseHeader.newBuilder().setClusterId(changes.getHeader().getClusterId());
    if (changes.getCompactRevision() != 0) {
      header.setError(
          error(
              ErrorType.DATA_COMPACTED,
              "revisions before " + changes.getCompactRevision() + " are compacted"));
    }
    var response =
        WatchGlobalConfigResponse.newBuilder()
            .setHeader(header)
            .setRevision(changes.getHeader().getRevision());
    for (var event : changes.getEventsList()) {
      var item = toItem(event.getKv());
      if (event.getType() == kvproto.mvccpb.Event.EventType.DELETE) {
        item.setKind(EventType.DELETE).setPayload(event.getPrevKv().getValue());
      }
      response.addChanges(item);
    }
    return response.build();
  }

  private static GlobalConfigItem.Builder toItem(KeyValue pair) {
    return GlobalConfigItem.newBuilder()
        .setName(pair.getKey().toStringUtf8())
        .setPayload(pair.getValue());
  }

  private static Error error(ErrorType type, String message) {
    return Error.newBuilder().setType(type).setMessage(message).build();
  }
}
