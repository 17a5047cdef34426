package dev.cairn.pd.metadata.raft;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.pd.metadata.kv.EngineView;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.Membership;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A member's id and Raft group id. Stored locally, outside the replicated metadata:
///
/// ```
/// family raft      "identity" -> group(8) self(8), big-endian
///                  "removed"  -> empty; present once the member is removed
/// ```
///
/// @param group the Raft group id, shared by all members and unique to the cluster
/// @param self this member's id
public record MemberIdentity(long group, long self) {
  private static final ColumnFamily LOCAL = ColumnFamily.RAFT;
  private static final byte[] IDENTITY = Key.of("identity").bytes();
  private static final byte[] REMOVED = Key.of("removed").bytes();

  /// Reads the stored identity; null if the storage is uninitialized. Throws [CairnException]:
  /// DATA_DIR_FOREIGN if it belongs to a member other than `name`, MEMBER_REMOVED if the member was
  /// removed.
  public static @Nullable MemberIdentity read(Engine engine, String name) {
    if (ReplicaStorage.isUninitialized(engine)) {
      return null;
    }
    byte[] stored = engine.get(LOCAL, IDENTITY);
    if (stored == null) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "member identity is missing from the PD data directory; remove this member, clear the directory and restart with --join");
    }
    var buffer = ByteBuffer.wrap(stored);
    var identity = new MemberIdentity(buffer.getLong(), buffer.getLong());
    var member = identity.member(engine);
    if (engine.get(LOCAL, REMOVED) != null) {
      throw removedException(member.name());
    }
    if (!member.name().isEmpty() && !member.name().equals(name)) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "the data directory belongs to PD member '%s', but this member is named '%s'"
              .formatted(member.name(), name));
    }
    return identity;
  }

  private Member member(Engine engine) {
    return new Membership(new EngineView(engine), self, () -> 0).self();
  }

  /// Must be written before the metadata: a crash in between then leaves the storage uninitialized.
  void write(Engine engine) {
    try (var batch = engine.batch()) {
      put(batch);
      engine.write(batch);
    }
  }

  void put(WriteBatch batch) {
    var buffer = ByteBuffer.allocate(2 * Long.BYTES).putLong(group).putLong(self);
    batch.put(LOCAL, IDENTITY, buffer.array());
  }

  /// Durably records that this member was removed. Returns the exception to stop with.
  public CairnException markRemoved(Engine engine) {
    try (var batch = engine.batch()) {
      batch.put(LOCAL, REMOVED, new byte[0]);
      engine.write(batch);
    }
    engine.flush();
    return removedException(member(engine).name());
  }

  private static CairnException removedException(String name) {
    return new CairnException(
        ErrorCode.MEMBER_REMOVED, "PD '%s' was removed from its cluster".formatted(name));
  }
}
