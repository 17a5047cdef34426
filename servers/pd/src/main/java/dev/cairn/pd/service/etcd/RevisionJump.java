package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.placement.ClientBlocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.KeyValue;

/// Raises the etcd revision in metadata that may have lost its newest revisions. The history is
/// marked as compacted, so watchers must read their keys again. The new revision also disables all
/// [AccessTokens], since a lost one may have revoked any of them.
public final class RevisionJump {
  private static final ByteString UNUSED_KEY = ByteString.copyFromUtf8("/cairn/revision-jump");
  private static final ByteString TOKENS = ByteString.copyFromUtf8(AccessTokens.PATH);
  private static final ByteString DISABLED = ByteString.copyFromUtf8(AccessTokens.DISABLED_PATH);
  private static final ByteString BLOCKED = ByteString.copyFromUtf8(ClientBlocks.DIRECTORY);

  private RevisionJump() {}

  /// Adds the changes that raise the revision by `distance`, and to at least `floor`, to `batch`.
  /// They also block `clients`. Returns the number of tokens that are disabled afterwards.
  public static int add(
      MetaView meta, long distance, long floor, Set<String> clients, MetaBatch batch) {
    var index = EtcdBackend.loadIndex(meta);
    long revision = Math.max(index.revision() + distance, floor);
    var events = new ArrayList<Event>();
    // The revision is that of the newest event, and a deletion leaves no key behind.
    events.add(deletion(UNUSED_KEY, revision));
    var tokens = list(index, TOKENS);
    for (var token : tokens) {
      events.add(deletion(token.getKey(), revision));
      events.add(
          put(
              DISABLED.concat(token.getKey().substring(TOKENS.size())),
              token.getValue(),
              revision));
    }
    var blocked = ClientBlocks.names(list(index, BLOCKED));
    for (var client : new TreeSet<>(clients)) {
      if (!blocked.contains(client)) {
        var key = BLOCKED.concat(ByteString.copyFromUtf8(ClientBlocks.key(client)));
        events.add(put(key, ByteString.copyFromUtf8(client), revision));
      }
    }
    for (int i = 0; i < events.size(); i++) {
      batch.put(MetaKeys.etcdEvent(revision, i), events.get(i).toByteArray());
    }
    batch.put(MetaKeys.ETCD_COMPACTED, revision);
    return tokens.size() + list(index, DISABLED).size();
  }

  private static List<KeyValue> list(RevisionedMap index, ByteString directory) {
    return index.range(
        RevisionedMap.rangeOf(directory, directory.concat(ByteString.copyFromUtf8("~"))),
        index.revision());
  }

  private static Event put(ByteString key, ByteString value, long revision) {
    var pair = KeyValue.newBuilder().setKey(key).setValue(value).setVersion(1);
    return Event.newBuilder()
        .setKv(pair.setCreateRevision(revision).setModRevision(revision))
        .build();
  }

  private static Event deletion(ByteString key, long revision) {
    var pair = KeyValue.newBuilder().setKey(key).setModRevision(revision);
    return Event.newBuilder().setType(Event.EventType.DELETE).setKv(pair).build();
  }
}
