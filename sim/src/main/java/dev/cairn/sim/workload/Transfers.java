package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Snapshot;
import dev.cairn.client.txn.Transaction;
import dev.cairn.sim.check.BankCheck.Sight;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The transactional bank workload: transfers between accounts in several Regions, and snapshot
/// reads of all accounts at current and past timestamps.
final class Transfers implements Workload {
  /// The sum of all balances, once the accounts exist.
  static final long TOTAL = 600;

  private static final int ACCOUNTS = 6;
  private static final long PAST_MILLIS = 20_000;
  private static final int COUNTER_BITS = 18;
  private static final String FIRST = "a";

  private final Client client;
  private final List<String> accounts;
  private final List<Sight> sights;
  private final Teller teller;

  /// The earliest timestamp at which this client saw the accounts; they must exist from then on.
  private long openedBy = Long.MAX_VALUE;

  Transfers(Client client, List<String> accounts, List<Sight> sights) {
    this.client = client;
    this.accounts = accounts;
    this.sights = sights;
    this.teller = new Teller(client);
  }

  /// The account keys, spread over that many initial Regions.
  static List<String> accounts(int regions) {
    return IntStream.range(0, ACCOUNTS)
        .mapToObj(i -> (char) (FIRST.charAt(0) + i % regions) + "/account" + i)
        .toList();
  }

  @Override
  public void run() {
    while (!client.until().isOver()) {
      var _ = Teller.attempt(this::act);
      client.think();
    }
  }

  private boolean act() {
    int dice = client.chance().nextInt(10);
    if (dice < 6) {
      transfer();
    } else {
      long now = teller.transactions().now();
      long before = dice < 8 ? 0 : client.chance().skewed(1, PAST_MILLIS) << COUNTER_BITS;
      look(teller.transactions().at(now - before), dice % 2 == 0);
    }
    return true;
  }

  private void look(Snapshot snapshot, boolean oneByOne) {
    var balances = new TreeMap<String, Long>();
    if (oneByOne) {
      for (var account : accounts) {
        snapshot
            .get(Teller.bytes(account))
            .ifPresent(value -> balances.put(account, amount(value)));
        client.cluster().world().fiber().pause(client.chance().skewed(1_000, 50_000_000));
      }
    } else if (client.chance().is(0.5)) {
      snapshot
          .getAll(accounts.stream().map(Teller::bytes).toList())
          .forEach((key, value) -> balances.put(key.toStringUtf8(), amount(value)));
    } else {
      for (var pair : snapshot.scan(Teller.bytes(FIRST), ByteString.EMPTY, Integer.MAX_VALUE)) {
        var key = pair.getKey().toStringUtf8();
        if (accounts.contains(key)) {
          balances.put(key, amount(pair.getValue()));
        }
      }
    }
    if (!balances.isEmpty() || snapshot.timestamp() >= openedBy) {
      openedBy = Math.min(openedBy, snapshot.timestamp());
      sights.add(new Sight(client.number(), client.cluster().world().now(), balances));
    }
  }

  private void transfer() {
    var transaction = teller.transactions().begin();
    var from = client.chance().pick(accounts);
    var to = client.chance().pick(accounts);
    boolean locks = client.chance().is(0.3);
    var balances = locks ? locked(transaction, from, to) : seen(transaction, from, to);
    var source = balances.get(from);
    var target = balances.get(to);
    if (source != null && target != null && !from.equals(to)) {
      long amount = client.chance().between(0, source);
      put(transaction, from, source - amount);
      put(transaction, to, target + amount);
      var _ = transaction.commit();
    } else if (source == null && !locks) {
      open(transaction);
    } else {
      transaction.rollback();
    }
  }

  private static Map<String, Long> seen(Transaction transaction, String from, String to) {
    var balances = new TreeMap<String, Long>();
    for (var account : List.of(from, to)) {
      transaction
          .get(Teller.bytes(account))
          .ifPresent(value -> balances.put(account, amount(value)));
    }
    return balances;
  }

  private static Map<String, Long> locked(Transaction transaction, String from, String to) {
    var balances = new TreeMap<String, Long>();
    var keys = Stream.of(from, to).distinct().map(Teller::bytes).toList();
    if (transaction.lock(keys) instanceof LockOutcome.Locked(var values)) {
      values.forEach((key, value) -> balances.put(key.toStringUtf8(), amount(value)));
    }
    return balances;
  }

  /// Creates all accounts in one transaction, so either all or none exist.
  private void open(Transaction transaction) {
    for (var account : accounts) {
      put(transaction, account, TOTAL / ACCOUNTS);
    }
    var _ = transaction.commit();
  }

  private static void put(Transaction transaction, String account, long amount) {
    transaction.put(Teller.bytes(account), Teller.bytes(Long.toString(amount)));
  }

  private static long amount(ByteString value) {
    return Long.parseLong(value.toStringUtf8());
  }
}
