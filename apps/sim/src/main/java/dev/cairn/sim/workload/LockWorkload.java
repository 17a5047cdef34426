package dev.cairn.sim.workload;

import dev.cairn.client.Transactions;
import dev.cairn.client.lock.Lease;
import dev.cairn.client.lock.Locks;
import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.TypedMap;
import dev.cairn.sim.node.Mutant;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;

/// Increments a counter under a lock. It reads and writes in separate transactions, so only the
/// lock keeps the count exact. Holders often stall for longer than their lease.
final class LockWorkload implements Workload {
  private static final TypedMap<String, Long> COUNTERS =
      TypedMap.of("a/locked/", Codecs.STRING, Codecs.LONG);
  private static final String NAME = "counter";

  private final Client client;
  private final NavigableMap<Long, Long> tokenByCount;
  private final Duration length;
  private final SimTxnCluster cluster;
  private final Transactions txn;

  /// @param tokenByCount the acknowledged increments of all clients
  LockWorkload(Client client, NavigableMap<Long, Long> tokenByCount) {
    this.client = client;
    this.tokenByCount = tokenByCount;
    this.length = Duration.ofMillis(client.random().logUniform(300, 2_000));
    this.cluster = new SimTxnCluster(client, false);
    this.txn = SimTxnClient.publicApi(client, cluster, length.dividedBy(2));
  }

  @Override
  public void run() {
    var locks = Locks.of(txn, client.machine().name()).withLease(length);
    client.repeat(() -> locks.tryAcquire(NAME).map(this::increment));
  }

  private long increment(Lease lease) {
    try (lease) {
      long next =
          COUNTERS.entries(txn.snapshot()).mapToLong(Map.Entry::getValue).max().orElse(0) + 1;
      txn.execute(transaction -> {
        if (client.cluster().mutant() != Mutant.LOCK_NOT_GUARDED || !lease.isHeld()) {
          lease.guard(transaction);
        }
        if (client.random().nextBoolean(0.1)) {
          cluster.stall(length.multipliedBy(client.random().between(1, 6)).dividedBy(2));
        }
        // A key of its own, so that no conflict on the counter stands in for the guard.
        COUNTERS.put(transaction, client.machine().name(), next);
      });
      record(next, lease.fencingToken());
      return next;
    }
  }

  private void record(long count, long token) {
    var earlier = tokenByCount.lowerEntry(count);
    var later = tokenByCount.higherEntry(count);
    if (tokenByCount.putIfAbsent(count, token) != null
        || (earlier != null && earlier.getValue() >= token)
        || (later != null && later.getValue() <= token)) {
      client
          .cluster()
          .reportViolation(
              "lock holders write one at a time, in the order of their tokens",
              "token "
                  + token
                  + " wrote "
                  + count
                  + "; the tokens by count are "
                  + tokenByCount.subMap(count - 2, count + 3));
    }
  }
}
