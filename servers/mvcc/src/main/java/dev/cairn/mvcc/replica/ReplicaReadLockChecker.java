package dev.cairn.mvcc.replica;

import com.google.protobuf.InvalidProtocolBufferException;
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
      var overlap = range.overlaps(region.range()) ? range.intersection(region.range()) : null;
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

  /// Converts the serialized lock from the leader to a key error for the client.
  public static KeyError toKeyError(byte[] obstacle) {
    try {
      return KeyError.newBuilder().setLocked(LockInfo.parseFrom(obstacle)).build();
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("invalid LockInfo in read index response", malformed);
    }
  }
}
