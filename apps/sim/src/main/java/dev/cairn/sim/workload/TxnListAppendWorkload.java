package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.sim.check.LockLossChecker.LockLoss;
import dev.cairn.sim.history.ListTransaction.Status;
import dev.cairn.sim.history.ListTransaction.Step;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.node.Mutant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/// The transactional list-append workload: reads several lists and appends to some. Transactions
/// that lock all their reads must be serializable; the others may show write skew.
final class TxnListAppendWorkload implements Workload {
  private static final int STEPS_MAX = 4;
  private static final int LISTS = 4;

  /// Switches to new lists at this interval, to keep them short.
  private static final long GENERATION_NANOS = 10_000_000_000L;

  private final Client client;
  private final boolean pessimistic;
  private final boolean skipsLocks;
  private final List<dev.cairn.sim.history.ListTransaction> history;
  private final List<LockLoss> lockLosses;
  private final AtomicInteger numbers;
  private final SimTxnClient txnClient;
  private int values;

  /// @param pessimistic whether to lock the keys that are read
  /// @param lockLosses collects transactions that were rolled back despite unexpired locks
  /// @param numbers allocates transaction numbers across all clients
  TxnListAppendWorkload(
      Client client,
      boolean pessimistic,
      List<dev.cairn.sim.history.ListTransaction> history,
      List<LockLoss> lockLosses,
      AtomicInteger numbers) {
    this.client = client;
    this.pessimistic = pessimistic;
    this.skipsLocks = client.cluster().mutant() == Mutant.READ_WITHOUT_LOCK;
    this.history = history;
    this.lockLosses = lockLosses;
    this.numbers = numbers;
    this.txnClient = new SimTxnClient(client);
  }

  @Override
  public void run() {
    client.repeat(this::transact);
  }

  private String randomListKey() {
    int number = client.random().nextInt(LISTS);
    long generation = client.cluster().world().now() / GENERATION_NANOS;
    char region = (char) ('a' + number % client.cluster().topology().regions());
    return region + (pessimistic ? "/locked" : "/list") + number + "-" + generation;
  }

  private boolean transact() {
    int number = numbers.getAndIncrement();
    long invokedAt = client.cluster().world().now();
    var keys = new ArrayList<String>();
    for (int i = client.random().nextInt(STEPS_MAX); i >= 0; i--) {
      keys.add(randomListKey());
    }
    var transaction = txnClient.transactions().begin();
    var lists = new TreeMap<String, List<Long>>();
    if (!read(transaction, keys, lists)) {
      transaction.rollback();
      return false;
    }
    var steps = new ArrayList<Step>();
    for (var key : keys) {
      steps.add(new Step.Read(key, lists.getOrDefault(key, List.of())));
      if (client.random().nextBoolean(0.4)) {
        long value = client.number() * 1_000_000L + values++;
        steps.add(new Step.Append(key, value));
        var appended = new ArrayList<>(lists.getOrDefault(key, List.of()));
        appended.add(value);
        lists.put(key, appended);
        transaction.put(SimTxnClient.bytes(key), format(appended));
      }
    }
    var status =
        switch (transaction.commit()) {
          case CommitOutcome.Committed _ -> Status.COMMITTED;
          case CommitOutcome.RolledBack(var reason) -> {
            onRollback(invokedAt, reason);
            yield Status.ABORTED;
          }
          case CommitOutcome.Undetermined _ -> Status.UNKNOWN;
        };
    long completedAt =
        status == Status.UNKNOWN ? RegisterOperation.NEVER : client.cluster().world().now();
    history.add(
        new dev.cairn.sim.history.ListTransaction(
            number, client.number(), invokedAt, completedAt, steps, status));
    return true;
  }

  private void onRollback(long invokedAt, String reason) {
    long now = client.cluster().world().now();
    if (pessimistic && !skipsLocks && now - invokedAt < txnClient.lockTtlNanos()) {
      lockLosses.add(new LockLoss(client.number(), now, reason));
    }
  }

  /// Returns false if the locks could not be acquired.
  private boolean read(Transaction transaction, List<String> keys, Map<String, List<Long>> lists) {
    if (!pessimistic || skipsLocks) {
      for (var key : keys) {
        transaction.get(SimTxnClient.bytes(key)).ifPresent(value -> lists.put(key, parse(value)));
      }
      return true;
    }
    var wanted = new TreeSet<>(keys).stream().map(SimTxnClient::bytes).toList();
    if (!(transaction.lock(wanted) instanceof LockOutcome.Locked(var found))) {
      return false;
    }
    found.forEach((key, value) -> lists.put(key.toStringUtf8(), parse(value)));
    return true;
  }

  private static List<Long> parse(ByteString text) {
    return Arrays.stream(text.toStringUtf8().split(",", -1)).map(Long::valueOf).toList();
  }

  private static ByteString format(List<Long> list) {
    return SimTxnClient.bytes(String.join(",", list.stream().map(String::valueOf).toList()));
  }
}
