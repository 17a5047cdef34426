package dev.cairn.pd.replica;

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
import dev.cairn.pd.meta.EngineView;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.raft.membership.Configuration;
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
final class Memory {
  private static final ColumnFamily FAMILY = ColumnFamily.DEFAULT;
  private static final ColumnFamily LOCAL = ColumnFamily.RAFT;
  private static final byte[] APPLIED = Key.of("applied").bytes();
  private static final byte[] RESTORED = Key.of("restored").bytes();
  private static final int PIECE_BYTES = 1 << 20;

  private final Engine engine;
  private final RaftLog log;
  private final Disk disk;

  Memory(Engine engine, RaftLog log, Disk disk) {
    this.engine = engine;
    this.log = log;
    this.disk = disk;
  }

  /// Whether the storage is uninitialized.
  static boolean isNew(Reads reads) {
    return reads.get(LOCAL, APPLIED) == null;
  }

  /// Derives the Raft configuration from the member records; every conf change updates both.
  static Configuration configuration(Reads reads) {
    return Configuration.of(ids(reads, MetaKeys.MEMBERS), ids(reads, MetaKeys.LEARNERS));
  }

  private static PeerSet ids(Reads reads, KeyRange members) {
    var entries = new EngineView(reads).range(members, Integer.MAX_VALUE);
    return PeerSet.of(entries.stream().mapToLong(entry -> MetaKeys.id(entry.key())).toArray());
  }

  /// Initializes an initial member with `changes`, which must be identical on all of them.
  void found(long group, byte[] changes) {
    restore(Position.INITIAL, ByteBuffer.wrap(changes), false);
    beginLog(group, Position.INITIAL);
  }

  /// Initializes a joining member with `changes`, which hold the membership. The log stays empty.
  void enrol(byte[] changes) {
    restore(new Position(0, 0), ByteBuffer.wrap(changes), false);
  }

  /// Returns the applied position. Resets the log to it if a crash came between applying a snapshot
  /// and resetting the log.
  Position open(long group) {
    var applied = applied(engine);
    boolean holds =
        log.truncatedIndex(group) <= applied.index()
            && applied.index() <= log.lastIndex(group)
            && log.term(group, applied.index()) == applied.term();
    if (!holds) {
      if (!applied.equals(decode(engine.get(LOCAL, RESTORED)))) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            "PD's Raft log has lost entries: %s was applied, but the log is truncated at index %d and ends at %d"
                .formatted(applied, log.truncatedIndex(group), log.lastIndex(group)));
      }
      beginLog(group, applied);
    }
    return applied;
  }

  private void beginLog(long group, Position at) {
    var known = log.hardState(group);
    var batch = log.batch();
    batch.truncate(group, at.index(), at.term());
    batch.hardState(
        group,
        known.term() < at.term()
            ? new HardStateRecord(at.term(), 0, at.index())
            : new HardStateRecord(
                known.term(), known.vote(), Math.max(known.commit(), at.index())));
    log.write(batch);
  }

  static Position applied(Reads reads) {
    return decode(reads.get(LOCAL, APPLIED));
  }

  /// The applied index that would survive a crash.
  long appliedDurably() {
    return decode(engine.getDurable(LOCAL, APPLIED)).index();
  }

  private static Position decode(byte @Nullable [] bytes) {
    return bytes == null ? new Position(0, 0) : Position.decode(bytes);
  }

  static void putApplied(dev.cairn.engine.WriteBatch batch, Position position) {
    batch.put(LOCAL, APPLIED, position.encode());
  }

  /// Writes all metadata in `view` to a file, in the format of [Changes].
  void dump(Reads view, Path path) throws IOException {
    try (var file = disk.openForWrite(path);
        var cursor = view.cursor(FAMILY, KeyRange.ALL)) {
      var piece = new ByteArrayOutputStream();
      long at = 0;
      for (boolean on = cursor.seekToFirst(); on; on = cursor.next()) {
        Changes.put(cursor.key(), cursor.value(), piece);
        if (piece.size() >= PIECE_BYTES) {
          file.write(ByteBuffer.wrap(piece.toByteArray()), at);
          at += piece.size();
          piece.reset();
        }
      }
      file.write(ByteBuffer.wrap(piece.toByteArray()), at);
      file.sync();
    }
  }

  /// Replaces all metadata with the contents of a file written by [#dump]. Durable on return.
  void restore(Position position, Path path) throws IOException {
    try (var file = disk.openForRead(path)) {
      var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(content, 0);
      restore(position, content.flip(), true);
    }
  }

  private void restore(Position position, ByteBuffer changes, boolean anew) {
    try (var batch = engine.batch()) {
      if (anew) {
        batch.deleteRange(FAMILY, KeyRange.ALL);
      }
      Changes.apply(changes, batch);
      putApplied(batch, position);
      batch.put(LOCAL, RESTORED, position.encode());
      engine.write(batch);
    }
    engine.flush();
  }
}
