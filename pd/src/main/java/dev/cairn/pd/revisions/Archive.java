package dev.cairn.pd.revisions;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaNumbers;
import dev.cairn.pd.meta.MetaStore;
import dev.cairn.pd.meta.MetaView;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import kvproto.mvccpb.Event;

/// Loads the etcd history and leases from PD's metadata, and deletes compacted history from it.
final class Archive {
  private static final int PAGE = 1000;
  private static final int ID_DIGITS = 16;

  /// The maximum number of events deleted in one batch.
  private static final int DELETIONS_MAX = 4000;

  private Archive() {}

  static RevisionedMap readMap(MetaStore meta) {
    long compacted = MetaNumbers.read(meta, MetaKeys.ETCD_COMPACTED, RevisionedMap.NEVER);
    var map = new RevisionedMap(compacted);
    each(
        meta, MetaKeys.ETCD_EVENTS, entry -> map.add(new Version(spot(entry.key()), event(entry))));
    return map;
  }

  /// Loads the leases, each with its full TTL, and attaches their keys.
  static void readLeases(MetaStore meta, RevisionedMap map, Leases leases) {
    each(
        meta,
        MetaKeys.ETCD_LEASES,
        entry ->
            leases.add(
                id(entry.key(), MetaKeys.ETCD_LEASES),
                MetaNumbers.decode(entry.key(), entry.value())));
    map.range(KeyRange.ALL, map.revision())
        .forEach(pair -> leases.attach(pair.getLease(), pair.getKey()));
  }

  /// The batches that delete compacted versions. Oldest first: if a tombstone were deleted before
  /// the put it covers, a crash in between would restore the key.
  static List<MetaBatch> deletions(List<Version> dropped) {
    var batches = new ArrayList<MetaBatch>();
    for (int from = 0; from < dropped.size(); from += DELETIONS_MAX) {
      var batch = new MetaBatch();
      for (Version version :
          dropped.subList(from, Math.min(dropped.size(), from + DELETIONS_MAX))) {
        batch.delete(MetaKeys.etcdEvent(version.revision(), version.spot().place()));
      }
      batches.add(batch);
    }
    return batches;
  }

  private static void each(MetaStore meta, KeyRange range, Consumer<MetaView.Entry> take) {
    Key from = range.start();
    List<MetaView.Entry> page;
    do {
      page = meta.range(new KeyRange(from, range.end()), PAGE);
      page.forEach(take);
      from = page.isEmpty() ? from : page.getLast().key().next();
    } while (page.size() == PAGE);
  }

  private static Spot spot(Key key) {
    int n = MetaKeys.ETCD_EVENTS.start().length() + ID_DIGITS + 1;
    return new Spot(
        id(key, MetaKeys.ETCD_EVENTS), HexFormat.fromHexDigits(key.toString(), n, key.length()));
  }

  /// The `<id>` that follows the range's prefix in a key.
  private static long id(Key key, KeyRange room) {
    int from = room.start().length();
    return HexFormat.fromHexDigitsToLong(key.toString(), from, from + ID_DIGITS);
  }

  private static Event event(MetaView.Entry entry) {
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
