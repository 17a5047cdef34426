package dev.cairn.sim.workload;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.time.Duration;
import java.util.function.LongConsumer;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;

/// Keeps a few seconds of history: advances the GC safe point, but never past an unresolved lock.
final class GcWorkload implements Workload {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Client client;
  private final SimTxnCluster cluster;
  private final long lifeTime;
  private final LongConsumer onSafePoint;

  /// @param onSafePoint receives each timestamp below which there are no locks
  GcWorkload(Client client, LongConsumer onSafePoint) {
    this.onSafePoint = onSafePoint;
    this.client = client;
    this.cluster = new SimTxnCluster(client, false);
    this.lifeTime = Timestamps.ofMillis(client.random().between(4_000, 12_000));
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      cluster.pause(INTERVAL);
      cluster.timestamp().ifPresent(now -> advance(now - lifeTime));
    }
  }

  private void advance(long target) {
    long safePoint = target;
    var next = Key.EMPTY;
    do {
      var led = cluster.region(next).orElse(null);
      if (led == null) {
        return;
      }
      var context = SimTxnCluster.leaderContext(led);
      var request = ScanLockRequest.newBuilder().setContext(context).setMaxVersion(target).build();
      Reply<ScanLockResponse> reply = cluster.call(led.leader(), request, INTERVAL);
      if (!(reply instanceof Reply.Response<ScanLockResponse>(var response))
          || response.hasRegionError()
          || response.hasError()) {
        return;
      }
      for (var lock : response.getLocksList()) {
        if (lock.getLockType() != Op.PessimisticLock) {
          safePoint = Math.min(safePoint, lock.getLockVersion() - 1);
        }
      }
      next = Key.of(led.region().getEndKey().toByteArray());
    } while (!next.isEmpty());
    onSafePoint.accept(safePoint);
  }
}
