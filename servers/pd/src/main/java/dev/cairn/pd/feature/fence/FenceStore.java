package dev.cairn.pd.feature.fence;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import kvproto.cairnpb.FenceInfo;
import kvproto.cairnpb.FenceSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The write fences of the cluster, for one term of PD's leader. Thread-safe; changes block until
/// they are committed.
///
/// A revision is a timestamp, so revisions keep growing after PD has been recovered.
public final class FenceStore {
  static final int NOTE_BYTES_MAX = 8 << 10;

  /// Every store receives and saves all fences at each change.
  static final int TOTAL_BYTES_MAX = 512 << 10;

  private static final int RECENT_CHANGES_MAX = 64;
  private static final int KEYSPACE_ID_MAX = (1 << 24) - 1;
  private static final int WHOLE_CLUSTER = -1;
  private static final Logger log = LoggerFactory.getLogger(FenceStore.class);

  private final MetaStore meta;
  private final LongSupplier timestamps;
  private volatile FenceSet current;

  public FenceStore(MetaStore meta, LongSupplier timestamps) {
    this.meta = meta;
    this.timestamps = timestamps;
    byte[] stored = meta.get(MetaKeys.WRITE_FENCES);
    try {
      current = stored == null ? FenceSet.getDefaultInstance() : FenceSet.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, "corrupt record " + MetaKeys.WRITE_FENCES + " in PD metadata", e);
    }
  }

  /// Does not block.
  public FenceSet current() {
    return current;
  }

  /// Sets or removes a fence, if the present one of its keyspace has its version. An absent one has
  /// the version 0. Throws [IllegalArgumentException] for an invalid request.
  ///
  /// @param changeId makes a repetition return the first result
  /// @return the revision of the change, or 0 if the versions differ
  public synchronized long change(FenceInfo fence, boolean remove, long changeId) {
    validate(fence, remove, changeId);
    for (var change : current.getRecentChangesList()) {
      if (change.getId() == changeId) {
        return change.getRevision();
      }
    }
    var fences = new TreeMap<Integer, FenceInfo>();
    current.getFencesList().forEach(present -> fences.put(scope(present), present));
    var replaced = fences.remove(scope(fence));
    if ((replaced == null ? 0 : replaced.getVersion()) != fence.getVersion()) {
      return 0;
    }
    long revision = Math.max(timestamps.getAsLong(), current.getRevision() + 1);
    if (!remove) {
      fences.put(scope(fence), fence.toBuilder().setVersion(revision).build());
    }
    var changed =
        FenceSet.newBuilder()
            .setRevision(revision)
            .addAllFences(fences.values())
            .addAllRecentChanges(changesToKeep())
            .addRecentChanges(FenceSet.Change.newBuilder().setId(changeId).setRevision(revision))
            .build();
    if (!remove && changed.getSerializedSize() > TOTAL_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the write fences would exceed " + TOTAL_BYTES_MAX + " bytes; remove unused ones");
    }
    save(changed);
    log.atInfo()
        .addKeyValue("keyspace", fence.hasKeyspaceId() ? fence.getKeyspaceId() : "all")
        .addKeyValue("reason", fence.getReason())
        .log(remove ? "write fence removed" : "write fence set");
    return revision;
  }

  /// Takes a store's copy if it is newer, which means that PD has lost changes.
  public synchronized void restore(long store, FenceSet copy) {
    if (copy.getRevision() > current.getRevision()) {
      save(copy);
      log.atWarn()
          .addKeyValue("store", store)
          .addKeyValue("fences", copy.getFencesCount())
          .log(
              "PD had lost changes of the write fences and took a store's copy; see `cairn ctl fence`");
    }
  }

  private static void validate(FenceInfo fence, boolean remove, long changeId) {
    if (changeId == 0) {
      throw new IllegalArgumentException("change_id must not be 0");
    }
    if (Integer.compareUnsigned(fence.getKeyspaceId(), KEYSPACE_ID_MAX) > 0) {
      throw new IllegalArgumentException("keyspace_id must be at most " + KEYSPACE_ID_MAX);
    }
    var reason = fence.getReason();
    if (!remove && reason != FenceInfo.Reason.STANDBY && reason != FenceInfo.Reason.CUT_OVER) {
      throw new IllegalArgumentException("the reason of a write fence must be STANDBY or CUT_OVER");
    }
    if (fence.getNote().size() > NOTE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the note of a write fence has at most " + NOTE_BYTES_MAX + " bytes");
    }
  }

  private List<FenceSet.Change> changesToKeep() {
    var changes = current.getRecentChangesList();
    return changes.subList(Math.max(0, changes.size() - RECENT_CHANGES_MAX + 1), changes.size());
  }

  private void save(FenceSet fences) {
    meta.apply(new MetaBatch().put(MetaKeys.WRITE_FENCES, fences.toByteArray()));
    current = fences;
  }

  private static int scope(FenceInfo fence) {
    return fence.hasKeyspaceId() ? fence.getKeyspaceId() : WHOLE_CLUSTER;
  }
}
