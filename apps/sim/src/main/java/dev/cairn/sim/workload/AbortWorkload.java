package dev.cairn.sim.workload;

import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.Router;
import dev.cairn.client.txn.LockSweep;
import dev.cairn.client.txn.TxnAborter;
import dev.cairn.sim.check.AbortChecker;
import java.time.Duration;
import java.util.Objects;

/// An administrator who aborts random transactions, some time after seeing some of their locks.
final class AbortWorkload implements Workload {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long DELAY_NANOS_MAX = 50_000_000;

  private final Client client;
  private final AbortChecker checker;
  private final LockSweep sweep;
  private final TxnAborter aborter;

  AbortWorkload(Client client, AbortChecker checker) {
    var env = Objects.requireNonNull(client.machine().process()).env();
    var cluster = new SimTxnCluster(client, false);
    var router = new Router(env.clock(), env.random(), CallLimiter.POLICY, cluster::schedule);
    this.client = client;
    this.checker = checker;
    this.sweep = new LockSweep(cluster, router, KeyCodec.TXN, TIMEOUT);
    this.aborter = new TxnAborter(cluster, router, KeyCodec.TXN, TIMEOUT);
  }

  @Override
  public void run() {
    client.repeat(this::abortOne);
  }

  private boolean abortOne() {
    var locks = sweep.list();
    if (locks.isEmpty()) {
      return false;
    }
    var chosen = client.random().pick(locks);
    long startTs = chosen.getLockVersion();
    var seen =
        locks.stream()
            .filter(lock -> lock.getLockVersion() == startTs)
            .filter(lock -> lock.equals(chosen) || client.random().nextBoolean(0.5))
            .toList();
    client.cluster().world().fiber().sleep(client.random().logUniform(1_000, DELAY_NANOS_MAX));
    aborter.abort(seen).ifPresent(commitTs -> checker.onAborterTold(startTs, commitTs));
    return true;
  }
}
