package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.CallDeadline;
import java.time.Duration;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// Sends heartbeats that extend the TTL of a transaction's primary lock, which covers all its
/// locks. Thread-safe.
final class TxnHeartbeater {
  /// Heartbeats stop at this age, so that a leaked transaction cannot block others forever.
  private static final Duration AGE_MAX = Duration.ofHours(1);

  /// The heartbeats of a transaction with this many keys can wait for seconds behind its prewrites.
  private static final int LONG_TTL_KEYS = 32_768;

  private static final int LONG_TTL_FACTOR = 3;

  private final RegionRequestSender sender;
  private final Duration lockTtl;
  private final long startTs;
  private final long startNanos;
  private volatile long renewedNanos;
  private volatile boolean ended;
  private volatile int ttlFactor = 1;
  private boolean isRunning;

  TxnHeartbeater(RegionRequestSender sender, Duration lockTtl, long startTs) {
    this.sender = sender;
    this.lockTtl = lockTtl;
    this.startTs = startTs;
    this.startNanos = sender.nanos();
    this.renewedNanos = startNanos;
  }

  /// The TTL for a lock written now. TTLs count from the transaction's start.
  long lockTtlMillis() {
    renewedNanos = sender.nanos();
    return Duration.ofNanos(renewedNanos - startNanos).plus(currentTtl()).toMillis();
  }

  private Duration currentTtl() {
    return lockTtl.multipliedBy(ttlFactor);
  }

  /// Call it before locking or prewriting so many keys at once.
  void expectKeys(int keys) {
    if (keys >= LONG_TTL_KEYS) {
      ttlFactor = LONG_TTL_FACTOR;
    }
  }

  /// The time between heartbeats.
  Duration interval() {
    return lockTtl.dividedBy(3);
  }

  /// Sends heartbeats in the background until [#stop], for a long-running transaction.
  synchronized void start(ByteString primary) {
    if (isRunning) {
      return;
    }
    isRunning = true;
    sender.repeatInBackground(
        interval(),
        () -> !ended && sender.nanos() - startNanos < AGE_MAX.toNanos(),
        () -> heartbeat(primary, sender.deadlineIn(currentTtl())));
  }

  /// Sends one heartbeat if a third of the TTL has passed since the last.
  void heartbeatIfDue(ByteString primary, CallDeadline deadline) {
    if (sender.nanos() - renewedNanos > lockTtl.toNanos() / 3) {
      heartbeat(primary, deadline);
    }
  }

  /// Ignores the response: the transaction detects a missing lock later.
  private void heartbeat(ByteString primary, CallDeadline deadline) {
    long millis = lockTtlMillis();
    var unused =
        sender.sendWithRetry(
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
  void stop() {
    ended = true;
  }
}
