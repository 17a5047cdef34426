package dev.cairn.it.combined;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.Range;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.combined.InterceptedClient.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Accounts between which transactions move money. A value is the balance, a colon and a name from
/// [Values], so that each version is unique.
final class Bank {
  static final long TOTAL = 600;

  /// The bank of ordinary transfers.
  static final Bank MAIN = new Bank("bank/", 6);

  /// The bank of [AbandonedLocks].
  static final Bank ABANDONED = new Bank("abandoned/", 2);

  /// Beyond the GC safe point, so that some reads must be refused.
  private static final int PAST_MILLIS_MAX = 40_000;

  private final String prefix;
  private final List<String> accounts;

  private Bank(String prefix, int size) {
    this.prefix = prefix;
    this.accounts = IntStream.range(0, size).mapToObj(i -> prefix + i).toList();
  }

  List<String> accounts() {
    return accounts;
  }

  /// The key that divides the accounts between two Regions.
  String splitKey() {
    return accounts.get(accounts.size() / 2);
  }

  /// Creates the accounts and returns the commit ts. A transaction has only
  /// [AllFeaturesLoad#CALL_TIMEOUT], and a client's first one also makes the TLS connections, so it
  /// is repeated until one commits.
  long open(User user) {
    return RealCluster.awaiting("the accounts are opened")
        .ignoreExceptionsInstanceOf(CairnException.class)
        .until(() -> putAccounts(user), _ -> true);
  }

  private long putAccounts(User user) {
    try (var transaction = new RecordedTransaction(user)) {
      accounts.forEach(account -> put(user, transaction, account, TOTAL / accounts.size()));
      return transaction.commit();
    }
  }

  /// A step that makes one transfer. In one of fifty, the client crashes during the commit.
  Runnable transfers(User user) {
    user.progress().expectSteadily(user.event("transfers"));
    return () -> {
      var protocol = user.pick(List.of(Protocol.values()));
      boolean crashes = user.random().nextInt(50) == 0;
      int writes = crashes ? user.random().nextInt(4) : InterceptedClient.NO_CRASH;
      try (var transaction = new RecordedTransaction(user, protocol, writes)) {
        if (transaction.isSerializable()) {
          var _ = balance(transaction, user.pick(accounts));
        }
        transfer(user, transaction);
      }
      user.count("transfers");
    };
  }

  /// Moves money between two accounts and commits.
  void transfer(User user, RecordedTransaction transaction) {
    var from = user.pick(accounts);
    var to = user.pick(accounts.stream().filter(account -> !account.equals(from)).toList());
    long source = balance(transaction, from);
    long target = balance(transaction, to);
    long amount = user.random().nextLong(source + 1);
    put(user, transaction, from, source - amount);
    put(user, transaction, to, target + amount);
    transaction.commit();
  }

  private static long balance(RecordedTransaction transaction, String account) {
    return balance(
        transaction.get(account).orElseThrow(() -> new AssertionError(account + " is missing")));
  }

  private static long balance(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(':')));
  }

  private static void put(User user, RecordedTransaction transaction, String key, long balance) {
    transaction.put(key, balance + ":" + Values.next(user.random()));
  }

  /// A step that reads all accounts, now or at a time since `openedTs`.
  Runnable audits(User user, long openedTs) {
    user.progress().expectSteadily(user.event("audits"));
    user.progress().expect(user.event("audits of the past"));
    var transactions = user.client().txn();
    return () -> {
      var snapshot = user.snapshot(transactions);
      if (user.random().nextInt(3) > 0) {
        audit(user, snapshot);
        user.count("audits");
        return;
      }
      var age = Duration.ofMillis((long) Math.pow(PAST_MILLIS_MAX, user.random().nextDouble()));
      long ts = Math.max(openedTs, snapshot.timestamp() - Timestamps.ofMillis(age.toMillis()));
      if (ts < snapshot.timestamp()) {
        var mode = user.pick(List.of(ReadMode.values()));
        audit(user, transactions.snapshotAt(ts).withReadMode(mode));
        user.count("audits of the past");
      }
    };
  }

  /// Reads all accounts with gets, a batch get or a scan.
  void audit(User user, KvSnapshot snapshot) {
    var found = new TreeMap<String, String>();
    switch (user.random().nextInt(3)) {
      case 0 ->
          accounts.forEach(
              key -> snapshot.get(key).ifPresent(value -> found.put(key, Values.name(value))));
      case 1 ->
          found.putAll(
              User.names(
                  snapshot.batchGet(accounts.stream().map(key -> key.getBytes(UTF_8)).toList())));
      default -> found.putAll(User.names(snapshot.scan(Range.prefix(prefix))));
    }
    user.history().addSnapshotRead(user.number(), snapshot.timestamp(), accounts, found);
    user.history().addBalances(user.number(), balances(found));
  }

  /// The balances of this bank's accounts among `pairs`.
  Map<String, Long> balances(Map<String, String> pairs) {
    var balances = new TreeMap<String, Long>();
    accounts.stream()
        .filter(pairs::containsKey)
        .forEach(account -> balances.put(account, balance(pairs.get(account))));
    return balances;
  }
}
