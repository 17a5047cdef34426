package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaView;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.KeyValue;

/// Raises the etcd revision in metadata that may have lost its newest revisions. The history is
/// marked as compacted, so watchers must read their keys again.
public final class RevisionJump {
  private static final ByteString UNUSED_KEY = ByteString.copyFromUtf8("/cairn/revision-jump");

  private RevisionJump() {}

  /// Adds the changes that raise the revision by `distance` to `batch`.
  public static void add(MetaView meta, long distance, MetaBatch batch) {
    add(meta, distance, 0, batch);
  }

  /// The same, and to at least `floor`, for metadata that may have lost all its revisions.
  public static void add(MetaView meta, long distance, long floor, MetaBatch batch) {
    long revision = Math.max(EtcdBackend.loadIndex(meta).revision() + distance, floor);
    // The revision is that of the newest event, and a deletion leaves no key behind.
    var pair = KeyValue.newBuilder().setKey(UNUSED_KEY).setModRevision(revision);
    var event = Event.newBuilder().setType(Event.EventType.DELETE).setKv(pair).build();
    batch.put(MetaKeys.etcdEvent(revision, 0), event.toByteArray());
    batch.put(MetaKeys.ETCD_COMPACTED, revision);
  }
}
