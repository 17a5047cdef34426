package dev.cairn.pd.service.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.metadata.kv.MetaView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import kvproto.mvccpb.Event;

/// Loads the etcd history and leases from PD's metadata, and deletes compacted history from it.
final class EtcdBackend {
  private static final int PAGE_SIZE = 1000;
  private static final int ID_DIGITS = 16;

  /// The maximum number of events deleted in one batch.
  private static final int DELETIONS_MAX = 4000;

  private EtcdBackend() {}

  static RevisionedMap loadIndex(MetaView meta) {
    long compacted =
        MetaNumberCodec.read(meta, MetaKeys.ETCD_COMPACTED, RevisionedMap.NOT_COMPACTED);
    var map = new RevisionedMap(compacted);
    forEachEntry(
        meta,
        MetaKeys.ETCD_EVENTS,
        entry -> map.add(new KeyVersion(parseRevision(entry.key()), parseEvent(entry))));
    return map;
  }

  /// Loads the leases, each with its full TTL, and attaches their keys.
  static void loadLeases(MetaStore meta, RevisionedMap map, Lessor leases) {
    forEachEntry(
        meta,
        MetaKeys.ETCD_LEASES,
        entry ->
            leases.add(
                parseId(entry.key(), MetaKeys.ETCD_LEASES),
                MetaNumberCodec.decode(entry.key(), entry.value())));
    map.range(KeyRange.ALL, map.revision())
        .forEach(pair -> leases.attach(pair.getLease(), pair.getKey()));
  }

  /// The batches that delete compacted versions. Oldest first: if a tombstone were deleted before
  /// the put it covers, a crash in between would restore the key.
  static List<MetaBatch> deletionBatches(List<KeyVersion> dropped) {
    var batches = new ArrayList<MetaBatch>();
    for (int from = 0; from < dropped.size(); from += DELETIONS_MAX) {
      var batch = new MetaBatch();
      for (KeyVersion version :
          dropped.subList(from, Math.min(dropped.size(), from + DELETIONS_MAX))) {
        batch.delete(MetaKeys.etcdEvent(version.revision(), version.position().sub()));
      }
      batches.add(batch);
    }
    return batches;
  }

  private static void forEachEntry(MetaView meta, KeyRange range, Consumer<MetaView.Entry> action) {
    Key from = range.start();
    List<MetaView.Entry> page;
    do {
      page = meta.range(new KeyRange(from, range.end()), PAGE_SIZE);
      page.forEach(action);
      from = page.isEmpty() ? from : page.getLast().key().next();
    } while (page.size() == PAGE_SIZE);
  }

  private static Revision parseRevision(Key key) {
    int subRevisionOffset = MetaKeys.ETCD_EVENTS.start().length() + ID_DIGITS + 1;
    return new Revision(
        parseId(key, MetaKeys.ETCD_EVENTS),
        HexFormat.fromHexDigits(key.toString(), subRevisionOffset, key.length()));
  }

  /// The `<id>` that follows the range's prefix in a key.
  private static long parseId(Key key, KeyRange range) {
    int from = range.start().length();
    return HexFormat.fromHexDigitsToLong(key.toString(), from, from + ID_DIGITS);
  }

  private static Event parseEvent(MetaView.Entry entry) {
    try {
      return Event.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "corrupt etcd event in PD metadata at key '" + entry.key() + "'",
          e);
    }
  }
}
