package dev.cairn.pd.service.safepoint;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.pd.service.etcd.BlockingReply;
import dev.cairn.pd.service.etcd.EtcdStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;

/// Reads and writes upstream's GC keys in PD's etcd store. Their values are decimal timestamps.
///
/// Thread: any but the etcd store's loop.
public record EtcdGcKeys(EtcdStore etcdStore) implements GcEtcd {
  private static final String TXN_SAFE_POINT = "/tidb/store/gcworker/saved_safe_point";
  private static final String MIN_START_TS = "/tidb/server/minstartts";

  @Override
  public void publishTxnSafePoint(GcScope scope, long timestamp) throws IOException {
    var key = key(scope, TXN_SAFE_POINT);
    // Older TiDB versions write this key themselves.
    var found = read(key, ByteString.EMPTY);
    long current = found.getKvsCount() == 0 ? 0 : parse(found.getKvs(0).getValue()).orElse(0);
    if (Long.compareUnsigned(current, timestamp) < 0) {
      var value = ByteString.copyFromUtf8(Long.toUnsignedString(timestamp));
      var reply = new BlockingReply<PutResponse>();
      etcdStore.put(PutRequest.newBuilder().setKey(key).setValue(value).build(), reply);
      reply.await();
    }
  }

  @Override
  public List<GcBarrier> minStartTimestamps(GcScope scope) throws IOException {
    var barriers = new ArrayList<GcBarrier>();
    var found = read(key(scope, MIN_START_TS + "/"), key(scope, MIN_START_TS + "0"));
    for (var pair : found.getKvsList()) {
      var name = Printable.of(pair.getKey().toByteArray());
      long timestamp =
          parse(pair.getValue())
              .orElseThrow(
                  () -> new IOException("etcd key " + name + " does not hold a timestamp"));
      if (timestamp != 0) {
        barriers.add(new GcBarrier(name, GcBarrier.FOREVER, timestamp));
      }
    }
    return barriers;
  }

  private RangeResponse read(ByteString key, ByteString end) throws IOException {
    var reply = new BlockingReply<RangeResponse>();
    etcdStore.range(RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build(), reply);
    return reply.await();
  }

  private static ByteString key(GcScope scope, String path) {
    return ByteString.copyFromUtf8(
        scope.isCluster() ? path : "/keyspaces/tidb/" + scope.keyspace() + path);
  }

  private static OptionalLong parse(ByteString value) {
    try {
      return OptionalLong.of(Long.parseUnsignedLong(value.toStringUtf8()));
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }
}
