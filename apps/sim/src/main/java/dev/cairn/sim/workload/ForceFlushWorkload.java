package dev.cairn.sim.workload;

import dev.cairn.backup.log.FlushResult;
import dev.cairn.base.bytes.Key;
import dev.cairn.sim.check.RawWriteHistory;
import dev.cairn.sim.node.SimBackup;
import dev.cairn.sim.node.StoreBackup;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.List;

/// Forces flushes on random stores, often several at once. When one succeeds, the raw writes that
/// the store had acknowledged in the Regions that it leads must be in external storage.
final class ForceFlushWorkload implements Workload {
  private static final long PAUSE_MIN_NANOS = 20_000_000;
  private static final long PAUSE_MAX_NANOS = 5_000_000_000L;

  private final Client client;
  private final SimBackup backup;
  private final RawWriteHistory history;

  ForceFlushWorkload(Client client, SimBackup backup, RawWriteHistory history) {
    this.client = client;
    this.backup = backup;
    this.history = history;
  }

  @Override
  public void run() {
    var cluster = client.cluster();
    while (!client.control().isStopped()) {
      cluster.world().fiber().sleep(client.random().logUniform(PAUSE_MIN_NANOS, PAUSE_MAX_NANOS));
      client.random().pick(cluster.stores()).serveBackup(this::flush);
    }
  }

  /// Runs on the store, so that no time passes between the answer and the check.
  private void flush(StoreBackup store) {
    var cluster = client.cluster();
    var acknowledged =
        history.lastAcknowledged(id -> id == store.id()).stream()
            .filter(write -> store.leads(Key.of(write.key())))
            .toList();
    cluster.trace().event(store.name(), Kind.ASKS, 0, 0, "force flush");
    var _ =
        store
            .forceFlush()
            .thenAccept(results -> {
              cluster.trace().event(store.name(), Kind.ANSWER, 0, 0, "force flush: " + results);
              if (!results.isEmpty() && results.stream().allMatch(FlushResult::success)) {
                checkDurable(store, acknowledged);
              }
            });
  }

  private void checkDurable(StoreBackup store, List<RawWriteHistory.Write> acknowledged) {
    for (var write : acknowledged) {
      var key = Key.of(write.key());
      if (store.leads(key)) {
        var durable = backup.log().rawValue(key);
        var allowed = history.valuesSince(write);
        if (!allowed.contains(durable)) {
          client
              .cluster()
              .reportViolation(
                  "after a force flush, earlier writes are in external storage",
                  store.name()
                      + " reports success, but "
                      + RestoreChecker.mismatch(write.key(), durable, allowed));
        }
        write.markBackedUp(backup.latestTs() + 1);
      }
    }
  }
}
