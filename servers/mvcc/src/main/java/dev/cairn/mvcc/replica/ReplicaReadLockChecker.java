package dev.cairn.mvcc.replica;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.Region;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.MvccReadOptions;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import org.jspecify.annotations.Nullable;

/// Checks in-memory locks on the leader for a replica read (see [ConcurrencyManager]). It updates
/// max_ts, so that later async commits and 1PC commit above the read ts, and reports any blocking
/// in-memory lock, which the replica cannot see.
///
/// Thread-safe.
public final class ReplicaReadLockChecker implements ReadGuard {
  private final ConcurrencyManager concurrencyManager;

  public ReplicaReadLockChecker(ConcurrencyManager concurrencyManager) {
    this.concurrencyManager = concurrencyManager;
  }

  @Override
  public byte @Nullable [] obstacle(Region region, ReadIntent intent) {
    concurrencyManager.updateMaxTs(intent.timestamp());
    var options = MvccReadOptions.snapshot(intent.timestamp());
    for (var range : intent.ranges()) {
      var overlap = intersection(range, region.range());
      if (overlap == null) {
        continue;
      }
      for (var entry : concurrencyManager.scanLocks(overlap).entrySet()) {
        if (options.checkLock(entry.getKey(), entry.getValue())
            != MvccReadOptions.LockEffect.BYPASS) {
          return TxnProtoConverter.lockInfo(entry.getKey(), entry.getValue()).toByteArray();
        }
      }
    }
    return null;
  }

  private static @Nullable KeyRange intersection(KeyRange one, KeyRange other) {
    if (!one.overlaps(other)) {
      return null;
    }
    Key start = one.start().compareTo(other.start()) > 0 ? one.start() : other.start();
    boolean isShorter =
        other.end().isEmpty() || (!one.end().isEmpty() && one.end().compareTo(other.end()) < 0);
    return new KeyRange(start, isShorter ? one.end() : other.end());
  }

  /// Converts the serialized lock from the leader to a key error for the client.
  public static KeyError toKeyError(byte[] obstacle) {
    try {
      return KeyError.newBuilder().setLocked(LockInfo.parseFrom(obstacle)).build();
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("invalid LockInfo in read index response", malformed);
    }
  }
}
