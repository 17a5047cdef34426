package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// Sends heartbeats that extend the TTL of a transaction's primary lock, which covers all its
/// locks. Thread-safe.
final class Pulse {
  /// Heartbeats stop at this age, so that a leaked transaction cannot block others forever.
  private static final Duration AGE_MAX = Duration.ofHours(1);

  private final Regions regions;
  private final Duration lockTime;
  private final long startTs;
  private final long begunNanos;
  private volatile long seenNanos;
  private volatile boolean ended;
  private boolean goesOn;

  Pulse(Regions regions, Duration lockTime, long startTs) {
    this.regions = regions;
    this.lockTime = lockTime;
    this.startTs = startTs;
    this.begunNanos = regions.nanos();
    this.seenNanos = begunNanos;
  }

  /// The TTL for a lock written now. TTLs count from the transaction's start.
  long lockMillis() {
    seenNanos = regions.nanos();
    return Duration.ofNanos(seenNanos - begunNanos).plus(lockTime).toMillis();
  }

  /// Sends heartbeats in the background until [#end], for a long-running transaction.
  synchronized void keepUp(ByteString primary) {
    if (goesOn) {
      return;
    }
    goesOn = true;
    regions.later(() -> {
      while (!ended && regions.nanos() - begunNanos < AGE_MAX.toNanos()) {
        regions.rest(lockTime.dividedBy(3));
        try {
          if (!ended) {
            beat(primary, regions.within(lockTime));
          }
        } catch (CairnException _) {
          // Keep trying: the cluster may recover before the locks expire.
        }
      }
    });
  }

  /// Sends one heartbeat if a third of the TTL has passed since the last.
  void beatIfDue(ByteString primary, Deadline deadline) {
    if (regions.nanos() - seenNanos > lockTime.toNanos() / 3) {
      beat(primary, deadline);
    }
  }

  /// Ignores the response: the transaction detects a missing lock later.
  private void beat(ByteString primary, Deadline deadline) {
    long millis = lockMillis();
    var _ =
        regions.askAt(
            primary,
            Rpc.HEARTBEAT,
            context ->
                TxnHeartBeatRequest.newBuilder()
                    .setContext(context)
                    .setPrimaryLock(primary)
                    .setStartVersion(startTs)
                    .setAdviseLockTtl(millis)
                    .build(),
            deadline);
  }

  /// Stops the heartbeats.
  void end() {
    ended = true;
  }
}
