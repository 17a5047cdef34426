package dev.cairn.mvcc.replica;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.Region;
import dev.cairn.mvcc.command.Wire;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.ReadAt;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Checks in-memory locks on the leader for a replica read (see [MemoryLocks]). It updates max_ts,
/// so that later async commits and 1PC commit above the read ts, and reports any blocking in-memory
/// lock, which the replica cannot see.
///
/// Thread-safe.
public final class CommitGuard implements ReadGuard {
  private final MemoryLocks memory;

  public CommitGuard(MemoryLocks memory) {
    this.memory = memory;
  }

  @Override
  public byte @Nullable [] obstacle(Region region, ReadIntent intent) {
    memory.raise(intent.timestamp());
    var at = ReadAt.snapshot(intent.timestamp());
    for (var range : intent.ranges()) {
      var part = common(range, region.range());
      if (part == null) {
        continue;
      }
      for (var held : memory.in(part).entrySet()) {
        if (at.past(held.getKey(), held.getValue()) != ReadAt.Passage.FREE) {
          return Wire.lockInfo(held.getKey(), held.getValue()).toByteArray();
        }
      }
    }
    return null;
  }

  private static @Nullable KeyRange common(KeyRange one, KeyRange other) {
    if (!one.overlaps(other)) {
      return null;
    }
    Key start = one.start().compareTo(other.start()) > 0 ? one.start() : other.start();
    boolean isShorter =
        other.end().isEmpty() || (!one.end().isEmpty() && one.end().compareTo(other.end()) < 0);
    return new KeyRange(start, isShorter ? one.end() : other.end());
  }

  /// Converts the serialized lock from the leader to a key error for the client.
  public static KeyError explain(byte[] obstacle) {
    try {
      return KeyError.newBuilder().setLocked(LockInfo.parseFrom(obstacle)).build();
    } catch (InvalidProtocolBufferException foreign) {
      throw new IllegalArgumentException("invalid LockInfo in read index response", foreign);
    }
  }
}
