package dev.cairn.examples;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.error.UndeterminedException;
import java.util.UUID;
import java.util.stream.IntStream;

/// Moves money between accounts from several threads. The total never changes, and each transfer
/// happens once even if its commit was undetermined.
public final class BankTransfer {
  private static final int ACCOUNTS = 5;
  private static final int TRANSFERS = 50;
  private static final int ATTEMPTS_MAX = 3;

  private final CairnClient client;

  public BankTransfer(CairnClient client) {
    this.client = client;
  }

  public static void main(String[] args) {
    try (var client = CairnClient.connect(args.length > 0 ? args[0] : "127.0.0.1:2379")) {
      var bank = new BankTransfer(client);
      IntStream.range(0, ACCOUNTS).forEach(account -> bank.open(account, 100));
      IntStream.range(0, TRANSFERS)
          .parallel()
          .forEach(i ->
              bank.transfer(UUID.randomUUID().toString(), i % ACCOUNTS, (i + 1) % ACCOUNTS, i));
      System.out.println("total: " + bank.total());
    }
  }

  /// Creates an account, or resets its balance.
  public void open(int account, long balance) {
    client.txn().execute(txn -> txn.put(key(account), Long.toString(balance)));
  }

  /// Returns false if the balance is too low. Calling it again with the same id changes nothing.
  public boolean transfer(String id, int from, int to, long amount) {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.retry(() -> client.transact(txn -> transferOnce(txn, id, from, to, amount)));
      } catch (UndeterminedException e) {
        // The client does not retry this. Here it is safe, because the transfer records its id.
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static boolean transferOnce(KvTransaction txn, String id, int from, int to, long amount) {
    if (txn.get("transfer/" + id).isPresent()) {
      return true;
    }
    if (balance(txn, from) < amount) {
      return false;
    }
    txn.put(key(from), Long.toString(balance(txn, from) - amount));
    txn.put(key(to), Long.toString(balance(txn, to) + amount));
    txn.put("transfer/" + id, amount + " from " + from + " to " + to);
    return true;
  }

  /// The sum of all balances, from one snapshot.
  public long total() {
    return client.txn().snapshot().scan(Range.prefix("account/")).stream()
        .mapToLong(account -> Long.parseLong(account.valueString()))
        .sum();
  }

  private static long balance(KvTransaction txn, int account) {
    return Long.parseLong(txn.get(key(account)).orElseThrow());
  }

  private static String key(int account) {
    return "account/" + account;
  }
}
