package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Transaction;
import dev.cairn.sim.check.LockCheck.Refusal;
import dev.cairn.sim.history.Operation;
import dev.cairn.sim.history.Transaction.Ending;
import dev.cairn.sim.history.Transaction.Step;
import dev.cairn.sim.node.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/// The transactional list-append workload: reads several lists and appends to some. Transactions
/// that lock all their reads must be serializable; the others may show write skew.
final class TxnLists implements Workload {
  private static final int STEPS_MAX = 4;
  private static final int LISTS = 4;

  /// Switches to new lists at this interval, to keep them short.
  private static final long GENERATION_NANOS = 10_000_000_000L;

  private final Client client;
  private final boolean locks;
  private final boolean forgetsToLock;
  private final List<dev.cairn.sim.history.Transaction> history;
  private final List<Refusal> refusals;
  private final AtomicInteger numbers;
  private final Teller teller;
  private int values;

  /// @param locks whether to lock the keys that are read
  /// @param refusals collects transactions that were rolled back despite unexpired locks
  /// @param numbers allocates transaction numbers across all clients
  TxnLists(
      Client client,
      boolean locks,
      List<dev.cairn.sim.history.Transaction> history,
      List<Refusal> refusals,
      AtomicInteger numbers) {
    this.client = client;
    this.locks = locks;
    this.forgetsToLock = client.cluster().mutation() == Mutation.READ_WITHOUT_LOCK;
    this.history = history;
    this.refusals = refusals;
    this.numbers = numbers;
    this.teller = new Teller(client);
  }

  @Override
  public void run() {
    while (!client.until().isOver()) {
      var _ = Teller.attempt(this::transact);
      client.think();
    }
  }

  private String list() {
    int number = client.chance().nextInt(LISTS);
    long generation = client.cluster().world().now() / GENERATION_NANOS;
    char region = (char) ('a' + number % client.cluster().shape().regions());
    return region + (locks ? "/locked" : "/list") + number + "-" + generation;
  }

  private boolean transact() {
    int number = numbers.getAndIncrement();
    long asked = client.cluster().world().now();
    var keys = new ArrayList<String>();
    for (int i = client.chance().nextInt(STEPS_MAX); i >= 0; i--) {
      keys.add(list());
    }
    var transaction = teller.transactions().begin();
    var lists = new TreeMap<String, List<Long>>();
    if (!read(transaction, keys, lists)) {
      transaction.rollback();
      return false;
    }
    var steps = new ArrayList<Step>();
    for (var key : keys) {
      steps.add(new Step.Read(key, lists.getOrDefault(key, List.of())));
      if (client.chance().is(0.4)) {
        long value = client.number() * 1_000_000L + values++;
        steps.add(new Step.Append(key, value));
        var longer = new ArrayList<>(lists.getOrDefault(key, List.of()));
        longer.add(value);
        lists.put(key, longer);
        transaction.put(Teller.bytes(key), format(longer));
      }
    }
    var ending =
        switch (transaction.commit()) {
          case CommitOutcome.Committed _ -> Ending.COMMITTED;
          case CommitOutcome.RolledBack(var why) -> {
            refused(asked, why);
            yield Ending.ABORTED;
          }
          case CommitOutcome.Unknown _ -> Ending.UNKNOWN;
        };
    long answered = ending == Ending.UNKNOWN ? Operation.NEVER : client.cluster().world().now();
    history.add(
        new dev.cairn.sim.history.Transaction(
            number, client.number(), asked, answered, steps, ending));
    return true;
  }

  private void refused(long asked, String why) {
    long now = client.cluster().world().now();
    if (locks && !forgetsToLock && now - asked < teller.lockNanos()) {
      refusals.add(new Refusal(client.number(), now, why));
    }
  }

  /// Returns false if the locks could not be acquired.
  private boolean read(Transaction transaction, List<String> keys, Map<String, List<Long>> lists) {
    if (!locks || forgetsToLock) {
      for (var key : keys) {
        transaction.get(Teller.bytes(key)).ifPresent(value -> lists.put(key, parse(value)));
      }
      return true;
    }
    var wanted = new TreeSet<>(keys).stream().map(Teller::bytes).toList();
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
    return Teller.bytes(String.join(",", list.stream().map(String::valueOf).toList()));
  }
}
