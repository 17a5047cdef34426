package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Stores a member's copy of the metadata and its applied position in the engine.
///
/// ```
/// family default   the metadata
/// family raft      "applied"  -> AppliedPosition   written with the entries' changes
///                  "restored" -> AppliedPosition   of the last snapshot or bootstrap
/// ```
///
/// The engine has no WAL. Changes lost in a crash are reapplied from the Raft log, which retains
/// entries until they are flushed.
final class ReplicaStorage {
  private static final ColumnFamily FAMILY = ColumnFamily.DEFAULT;
  private static final ColumnFamily LOCAL = ColumnFamily.RAFT;
  private static final byte[] APPLIED = Key.of("applied").bytes();
  private static final byte[] RESTORED = Key.of("restored").bytes();
  private static final int CHUNK_BYTES = 1 << 20;

  private final Engine engine;
  private final RaftLog log;
  private final Disk disk;

  ReplicaStorage(Engine engine, RaftLog log, Disk disk) {
    this.engine = engine;
    this.log = log;
    this.disk = disk;
  }

  /// Whether the storage is uninitialized.
  static boolean isUninitialized(Reads reads) {
    return reads.get(LOCAL, APPLIED) == null;
  }

  /// Derives the Raft configuration from the member records; every conf change updates both.
  static ConfState configuration(Reads reads) {
    return ConfState.of(ids(reads, MetaKeys.MEMBERS), ids(reads, MetaKeys.LEARNERS));
  }

  private static PeerSet ids(Reads reads, KeyRange members) {
    var entries = new EngineView(reads).range(members, Integer.MAX_VALUE);
    return PeerSet.of(entries.stream().mapToLong(entry -> MetaKeys.id(entry.key())).toArray());
  }

  /// Initializes an initial member with `changes`, which must be identical on all of them.
  void bootstrap(long group, byte[] changes) {
    restore(AppliedPosition.INITIAL, ByteBuffer.wrap(changes), false);
    resetLog(group, AppliedPosition.INITIAL);
  }

  /// Initializes a joining member with `changes`, which hold the membership. The log stays empty.
  void initializeForJoin(byte[] changes) {
    restore(new AppliedPosition(0, 0), ByteBuffer.wrap(changes), false);
  }

  /// Returns the applied position. Resets the log to it if a crash came between applying a snapshot
  /// and resetting the log.
  AppliedPosition recover(long group) {
    var applied = applied(engine);
    boolean logMatches =
        log.truncatedIndex(group) <= applied.index()
            && applied.index() <= log.lastIndex(group)
            && log.term(group, applied.index()) == applied.term();
    if (!logMatches) {
      if (!applied.equals(decode(engine.get(LOCAL, RESTORED)))) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            "PD's Raft log has lost entries: %s was applied, but the log is truncated at index %d and ends at %d"
                .formatted(applied, log.truncatedIndex(group), log.lastIndex(group)));
      }
      resetLog(group, applied);
    }
    deleteOtherLogs(group);
    return applied;
  }

  /// [ForcedCluster] leaves the log of the previous group behind.
  private void deleteOtherLogs(long group) {
    var batch = log.batch();
    log.groups().stream().filter(other -> other != group).forEach(batch::delete);
    if (!batch.isEmpty()) {
      log.write(batch);
    }
  }

  private void resetLog(long group, AppliedPosition position) {
    var current = log.hardState(group);
    var batch = log.batch();
    batch.truncate(group, position.index(), position.term());
    batch.hardState(
        group,
        current.term() < position.term()
            ? new HardStateRecord(position.term(), 0, position.index())
            : new HardStateRecord(
                current.term(), current.vote(), Math.max(current.commit(), position.index())));
    log.write(batch);
  }

  static AppliedPosition applied(Reads reads) {
    return decode(reads.get(LOCAL, APPLIED));
  }

  /// The applied index that would survive a crash.
  long durableAppliedIndex() {
    return decode(engine.getDurable(LOCAL, APPLIED)).index();
  }

  private static AppliedPosition decode(byte @Nullable [] bytes) {
    return bytes == null ? new AppliedPosition(0, 0) : AppliedPosition.decode(bytes);
  }

  static void putApplied(dev.cairn.engine.WriteBatch batch, AppliedPosition position) {
    batch.put(LOCAL, APPLIED, position.encode());
  }

  /// Sets the applied position to one that the log may not contain; [#recover] then resets the log.
  static void putRestored(dev.cairn.engine.WriteBatch batch, AppliedPosition position) {
    putApplied(batch, position);
    batch.put(LOCAL, RESTORED, position.encode());
  }

  /// Writes all metadata in `view` to a file, in the format of [MetaBatchCodec].
  void dump(Reads view, Path path) throws IOException {
    try (var file = disk.openForWrite(path);
        var cursor = view.cursor(FAMILY, KeyRange.ALL)) {
      var chunk = new ByteArrayOutputStream();
      long offset = 0;
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        MetaBatchCodec.put(cursor.key(), cursor.value(), chunk);
        if (chunk.size() >= CHUNK_BYTES) {
          file.write(ByteBuffer.wrap(chunk.toByteArray()), offset);
          offset += chunk.size();
          chunk.reset();
        }
      }
      file.write(ByteBuffer.wrap(chunk.toByteArray()), offset);
      file.sync();
    }
  }

  /// Replaces all metadata with the contents of a file written by [#dump]. Durable on return.
  void restore(AppliedPosition position, Path path) throws IOException {
    try (var file = disk.openForRead(path)) {
      var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
      restore(position, content.flip(), true);
    }
  }

  private void restore(AppliedPosition position, ByteBuffer changes, boolean replaceAll) {
    try (var batch = engine.batch()) {
      if (replaceAll) {
        batch.deleteRange(FAMILY, KeyRange.ALL);
      }
      MetaBatchCodec.apply(changes, batch);
      putRestored(batch, position);
      engine.write(batch);
    }
    engine.flush();
  }
}
