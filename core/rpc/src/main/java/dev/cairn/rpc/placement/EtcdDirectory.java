package dev.cairn.rpc.placement;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.TreeMap;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;

/// The etcd keys in PD that begin with `path`, with ASCII names and text values. Blocking.
public record EtcdDirectory(PdClient pd, String path) {
  public void put(String name, String value) {
    call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(key(name)).setValue(ByteString.copyFromUtf8(value)).build());
  }

  /// The values whose names begin with `prefix`, by name.
  public Map<String, String> find(String prefix) {
    var request =
        RangeRequest.newBuilder().setKey(key(prefix)).setRangeEnd(key(prefix + "~")).build();
    var values = new TreeMap<String, String>();
    for (var pair : call(KVGrpc.getRangeMethod(), request).getKvsList()) {
      values.put(
          pair.getKey().substring(path.length()).toStringUtf8(), pair.getValue().toStringUtf8());
    }
    return values;
  }

  public void delete(String name) {
    call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(key(name)).build());
  }

  private ByteString key(String name) {
    return ByteString.copyFromUtf8(path + name);
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return PdClient.await(pd.call(PdCall.etcd(method, request)));
  }
}
