package dev.cairn.sim.workload;

import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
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
import dev.cairn.sim.node.Mutant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/// Serializable transactions of the public API get, lock and scan rows, and append to some. Each
/// row is a list. A scan counts as a read of every possible row that it has passed, so a phantom
/// closes a dependency cycle as write skew does.
final class SerializableWorkload implements Workload {
  private static final int STEPS_MAX = 4;
  private static final int TABLES = 2;
  private static final int ROWS = 5;

  /// Switches to empty tables at this interval, so that many appends insert a row.
  private static final long GENERATION_NANOS = 2_000_000_000L;

  private final Client client;
  private final List<ListTransaction> history;
  private final AtomicInteger numbers;
  private final Transactions transactions;
  private final List<Step> steps = new ArrayList<>();
  private int values;

  /// @param numbers allocates transaction numbers across all clients
  SerializableWorkload(Client client, List<ListTransaction> history, AtomicInteger numbers) {
    this.client = client;
    this.history = history;
    this.numbers = numbers;
    this.transactions = SimTxnClient.linearizablePublicApi(client);
  }

  @Override
  public void run() {
    client.repeat(this::transact);
  }

  private Status transact() {
    long invokedAt = client.cluster().world().now();
    steps.clear();
    boolean validates = client.cluster().mutant() != Mutant.READS_NOT_VALIDATED;
    try (var txn = validates ? transactions.beginSerializable() : transactions.begin()) {
      for (int i = client.random().nextInt(STEPS_MAX); i >= 0; i--) {
        int number = client.random().nextInt(TABLES);
        char region = (char) ('a' + number % client.cluster().topology().regions());
        var table = region + "/table" + number + "-" + invokedAt / GENERATION_NANOS + "/";
        if (client.random().nextBoolean(0.4)) {
          scan(txn, table);
        } else {
          useRow(txn, table + client.random().nextInt(ROWS));
        }
      }
      var status = commit(txn);
      long completedAt =
          status == Status.UNKNOWN ? RegisterOperation.NEVER : client.cluster().world().now();
      history.add(
          new ListTransaction(
              numbers.getAndIncrement(), client.number(), invokedAt, completedAt, steps, status));
      return status;
    }
  }

  private static Status commit(KvTransaction txn) {
    try {
      txn.commit();
      return Status.COMMITTED;
    } catch (UndeterminedException _) {
      return Status.UNKNOWN;
    } catch (ConflictException | DeadlockException | UnavailableException | RejectedException _) {
      return Status.ABORTED;
    }
  }

  /// With these mutants a lock would cause lost updates, which are easier to find than the
  /// anomalies that they stand for.
  private boolean mayLock() {
    var mutant = client.cluster().mutant();
    return mutant != Mutant.READS_NOT_VALIDATED && mutant != Mutant.RANGES_NOT_VALIDATED;
  }

  private void useRow(KvTransaction txn, String key) {
    boolean locks = client.random().nextBoolean(0.15) && mayLock();
    var list = (locks ? txn.getForUpdate(key) : txn.get(key)).orElse("");
    recordRead(key, list);
    if (client.random().nextBoolean(0.6)) {
      long value = client.number() * 1_000_000L + values++;
      steps.add(new Step.Append(key, value));
      txn.put(key, list + value + "\n");
    }
  }

  private void scan(KvTransaction txn, String table) {
    if (client.cluster().mutant() == Mutant.RANGES_NOT_VALIDATED) {
      scanWithoutTheGaps(txn, table);
      return;
    }
    boolean reverse = client.random().nextBoolean(0.5);
    int limit = 1 + client.random().nextInt(ROWS);
    var scan = txn.scan(Range.prefix(table)).limit(limit);
    var found = new TreeMap<String, String>();
    (reverse ? scan.reverse() : scan)
        .forEach(pair -> found.put(pair.keyString(), pair.valueString()));
    for (int i = 0, seen = 0; i < ROWS && seen < limit; i++) {
      var key = table + (reverse ? ROWS - 1 - i : i);
      recordRead(key, found.getOrDefault(key, ""));
      seen += found.containsKey(key) ? 1 : 0;
    }
  }

  /// Has only the existing rows validated, so that phantoms are the only possible anomaly.
  private void scanWithoutTheGaps(KvTransaction txn, String table) {
    var existing = new TreeSet<String>();
    transactions
        .snapshotAt(txn.startTimestamp())
        .scan(Range.prefix(table))
        .forEach(pair -> existing.add(pair.keyString()));
    steps.stream().filter(Step.Append.class::isInstance).forEach(own -> existing.add(own.key()));
    for (int row = 0; row < ROWS; row++) {
      var key = table + row;
      recordRead(key, existing.contains(key) ? txn.get(key).orElseThrow() : "");
    }
  }

  private void recordRead(String key, String list) {
    steps.add(new Step.Read(key, list.lines().map(Long::valueOf).toList()));
  }
}
