package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Snapshot;
import dev.cairn.client.txn.Transaction;
import dev.cairn.sim.check.AbortChecker;
import dev.cairn.sim.check.BankChecker.BalanceRead;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transactional bank workload: transfers between accounts in several Regions, and snapshot
/// reads of all accounts at current and past timestamps.
final class TxnBankWorkload implements Workload {
  /// The sum of all balances, once the accounts exist.
  static final long TOTAL = 600;

  private static final int ACCOUNTS = 6;
  private static final long PAST_MILLIS = 20_000;
  private static final String FIRST = "a";

  private final Client client;
  private final List<String> accounts;
  private final List<BalanceRead> reads;
  private final SimTxnClient txnClient;
  private final @Nullable AbortChecker aborts;

  /// The earliest timestamp at which this client saw the accounts; they must exist from then on.
  private long accountsExistAt = Long.MAX_VALUE;

  TxnBankWorkload(
      Client client,
      List<String> accounts,
      List<BalanceRead> reads,
      @Nullable AbortChecker aborts) {
    this.aborts = aborts;
    this.client = client;
    this.accounts = accounts;
    this.reads = reads;
    this.txnClient = new SimTxnClient(client);
  }

  /// The account keys, spread over that many initial Regions.
  static List<String> accounts(int regions) {
    return IntStream.range(0, ACCOUNTS)
        .mapToObj(i -> (char) (FIRST.charAt(0) + i % regions) + "/account" + i)
        .toList();
  }

  @Override
  public void run() {
    client.repeat(this::runOneOperation);
  }

  private boolean runOneOperation() {
    int roll = client.random().nextInt(10);
    if (roll < 6) {
      transfer();
    } else {
      long now = txnClient.transactions().now();
      long before = roll < 8 ? 0 : Timestamps.ofMillis(client.random().logUniform(1, PAST_MILLIS));
      readBalances(txnClient.transactions().at(now - before), roll % 2 == 0);
    }
    return true;
  }

  private void readBalances(Snapshot snapshot, boolean oneByOne) {
    var balances = new TreeMap<String, Long>();
    if (oneByOne) {
      for (var account : accounts) {
        snapshot
            .get(SimTxnClient.bytes(account))
            .ifPresent(value -> balances.put(account, amount(value)));
        client.cluster().world().fiber().sleep(client.random().logUniform(1_000, 50_000_000));
      }
    } else if (client.random().nextBoolean(0.5)) {
      snapshot
          .getAll(accounts.stream().map(SimTxnClient::bytes).toList())
          .forEach((key, value) -> balances.put(key.toStringUtf8(), amount(value)));
    } else {
      for (var pair :
          snapshot.scan(SimTxnClient.bytes(FIRST), ByteString.EMPTY, Integer.MAX_VALUE)) {
        var key = pair.getKey().toStringUtf8();
        if (accounts.contains(key)) {
          balances.put(key, amount(pair.getValue()));
        }
      }
    }
    if (!balances.isEmpty() || snapshot.timestamp() >= accountsExistAt) {
      accountsExistAt = Math.min(accountsExistAt, snapshot.timestamp());
      reads.add(new BalanceRead(client.number(), client.cluster().world().now(), balances));
    }
  }

  private void transfer() {
    var transaction = txnClient.transactions().begin();
    var from = client.random().pick(accounts);
    var to = client.random().pick(accounts);
    boolean pessimistic = client.random().nextBoolean(0.3);
    var balances =
        pessimistic ? lockBalances(transaction, from, to) : getBalances(transaction, from, to);
    var source = balances.get(from);
    var target = balances.get(to);
    if (source != null && target != null && !from.equals(to)) {
      long amount = client.random().between(0, source);
      put(transaction, from, source - amount);
      put(transaction, to, target + amount);
      commit(transaction);
    } else if (source == null && !pessimistic) {
      createAccounts(transaction);
    } else {
      transaction.rollback();
    }
  }

  private static Map<String, Long> getBalances(Transaction transaction, String from, String to) {
    var balances = new TreeMap<String, Long>();
    for (var account : List.of(from, to)) {
      transaction
          .get(SimTxnClient.bytes(account))
          .ifPresent(value -> balances.put(account, amount(value)));
    }
    return balances;
  }

  private static Map<String, Long> lockBalances(Transaction transaction, String from, String to) {
    var balances = new TreeMap<String, Long>();
    var keys = Stream.of(from, to).distinct().map(SimTxnClient::bytes).toList();
    if (transaction.lock(keys) instanceof LockOutcome.Locked(var values)) {
      values.forEach((key, value) -> balances.put(key.toStringUtf8(), amount(value)));
    }
    return balances;
  }

  /// Creates all accounts in one transaction, so either all or none exist.
  private void createAccounts(Transaction transaction) {
    for (var account : accounts) {
      put(transaction, account, TOTAL / ACCOUNTS);
    }
    commit(transaction);
  }

  private void commit(Transaction transaction) {
    var outcome = transaction.commit();
    if (aborts != null && !(outcome instanceof CommitOutcome.Undetermined)) {
      long commitTs = outcome instanceof CommitOutcome.Committed(long ts) ? ts : 0;
      aborts.onOwnerTold(transaction.startTs(), commitTs);
    }
  }

  private static void put(Transaction transaction, String account, long amount) {
    transaction.put(SimTxnClient.bytes(account), SimTxnClient.bytes(Long.toString(amount)));
  }

  private static long amount(ByteString value) {
    return Long.parseLong(value.toStringUtf8());
  }
}
