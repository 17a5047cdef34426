package dev.cairn.sim.workload;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Transactions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.sim.history.ListTransaction;
import dev.cairn.sim.history.ListTransaction.Status;
import dev.cairn.sim.history.ListTransaction.Step;
import dev.cairn.sim.history.RegisterOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// All clients call `transact` at the same moments, and most calls append to the same list. They
/// conflict until they take locks, and their reads and appends of other lists check that the
/// isolation stays the same.
final class HotKeyWorkload implements Workload {
  private static final long BURST_INTERVAL_NANOS = 4_000_000_000L;
  private static final int BURST_CALLS = 3;
  private static final int LISTS = 4;
  private static final int ACCESSES_MAX = 3;
  private static final double PAUSE_PROBABILITY = 0.05;
  private static final long PAUSE_NANOS_MAX = 1_000_000_000;

  private record Access(String key, boolean appends) {}

  private final Client client;
  private final boolean isSerializable;
  private final List<ListTransaction> history;
  private final AtomicInteger numbers;
  private final Transactions transactions;
  private final List<Step> steps = new ArrayList<>();
  private long invokedAt;
  private int values;

  /// @param numbers allocates transaction numbers across all clients
  HotKeyWorkload(
      Client client, boolean isSerializable, List<ListTransaction> history, AtomicInteger numbers) {
    this.client = client;
    this.isSerializable = isSerializable;
    this.history = history;
    this.numbers = numbers;
    this.transactions =
        isSerializable
            ? SimTxnClient.linearizablePublicApi(client)
            : SimTxnClient.publicApi(
                client, Duration.ofMillis(client.random().logUniform(300, 3_000)));
  }

  @Override
  public void run() {
    var world = client.cluster().world();
    while (!client.control().isStopped()) {
      world.fiber().sleep(BURST_INTERVAL_NANOS - world.now() % BURST_INTERVAL_NANOS);
      long burst = world.now() / BURST_INTERVAL_NANOS;
      for (int i = 0; i < BURST_CALLS && mayCall(); i++) {
        record(transact(randomAccesses(burst)));
      }
    }
  }

  private boolean mayCall() {
    return !client.control().isStopped() && client.control().pauseNanos() <= 0;
  }

  private List<Access> randomAccesses(long burst) {
    var random = client.random();
    var accesses = new ArrayList<Access>();
    for (int i = random.nextInt(ACCESSES_MAX); i >= 0; i--) {
      int list = accesses.isEmpty() && random.nextBoolean(0.7) ? 0 : random.nextInt(LISTS);
      char region = (char) ('a' + list % client.cluster().topology().regions());
      accesses.add(
          new Access(
              region + "/hot" + list + "-" + burst, random.nextBoolean(list == 0 ? 0.9 : 0.6)));
    }
    return accesses;
  }

  private Status transact(List<Access> accesses) {
    Consumer<KvTransaction> body = txn -> attempt(txn, accesses);
    try {
      if (isSerializable) {
        transactions.executeSerializable(body);
      } else {
        transactions.execute(body);
      }
      return Status.COMMITTED;
    } catch (UndeterminedException _) {
      return Status.UNKNOWN;
    } catch (ConflictException | DeadlockException | UnavailableException | RejectedException _) {
      return Status.ABORTED;
    }
  }

  private void attempt(KvTransaction txn, List<Access> accesses) {
    record(Status.ABORTED);
    invokedAt = client.cluster().world().now();
    for (var access : accesses) {
      var list = txn.get(access.key).orElse("");
      steps.add(new Step.Read(access.key, list.lines().map(Long::valueOf).toList()));
      if (client.random().nextBoolean(PAUSE_PROBABILITY)) {
        // Long enough for some speculative locks to expire.
        client.cluster().world().fiber().sleep(client.random().between(1, PAUSE_NANOS_MAX));
      }
      if (access.appends) {
        long value = client.number() * 1_000_000L + values++;
        steps.add(new Step.Append(access.key, value));
        txn.put(access.key, list + value + "\n");
      }
    }
  }

  /// Records the latest attempt, unless that has been done.
  private void record(Status status) {
    if (!steps.isEmpty()) {
      long completedAt =
          status == Status.UNKNOWN ? RegisterOperation.NEVER : client.cluster().world().now();
      history.add(
          new ListTransaction(
              numbers.getAndIncrement(), client.number(), invokedAt, completedAt, steps, status));
      steps.clear();
    }
  }
}
