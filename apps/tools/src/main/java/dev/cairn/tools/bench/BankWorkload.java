package dev.cairn.tools.bench;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Transactions;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.LockOutcome;
import dev.cairn.client.txn.Snapshot;
import dev.cairn.client.txn.Transaction;
import dev.cairn.client.txn.TxnClient;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/// A set of accounts and transfers between them. Thread-safe.
final class BankWorkload {
  static final long INITIAL_BALANCE = 100;

  /// Accounts created or deleted per transaction.
  private static final int BATCH_ACCOUNTS = 200;

  private static final long AMOUNT_MAX = 10;

  private final TxnClient client;
  private final ByteString prefix;
  private final int accounts;
  private final BankBenchmark.Transfers transfers;

  enum Result {
    COMMITTED,
    /// Rolled back after a conflict.
    CONFLICT,
    /// The commit timed out.
    UNKNOWN
  }

  /// @param prefix a key prefix that nothing else uses
  BankWorkload(
      Transactions client, ByteString prefix, int accounts, BankBenchmark.Transfers transfers) {
    // The public API cannot lock several keys in one request and read others without a lock.
    this.client = client.context().client();
    this.prefix = client.context().codec().toWire(prefix);
    this.accounts = accounts;
    this.transfers = transfers;
  }

  private ByteString account(int number) {
    return prefix.concat(ByteString.copyFromUtf8("%08d".formatted(number)));
  }

  void createAccounts() {
    forEachAccount((transaction, account) -> put(transaction, account, INITIAL_BALANCE));
  }

  void deleteAccounts() {
    forEachAccount(Transaction::delete);
  }

  private void forEachAccount(BiConsumer<Transaction, ByteString> change) {
    for (int from = 0; from < accounts; from += BATCH_ACCOUNTS) {
      var transaction = client.begin();
      for (int number = from; number < Math.min(accounts, from + BATCH_ACCOUNTS); number++) {
        change.accept(transaction, account(number));
      }
      var _ = transaction.commitOrThrow();
    }
  }

  /// Moves a random amount between two random accounts.
  Result transfer() {
    var random = ThreadLocalRandom.current();
    int from = random.nextInt(accounts);
    int to = (from + 1 + random.nextInt(accounts - 1)) % accounts;
    long amount = random.nextLong(1, AMOUNT_MAX + 1);
    var transaction = transfers.serializable() ? client.beginSerializable() : client.begin();
    if (transfers.extraRead()) {
      var _ = transaction.get(account(random.nextInt(accounts)));
    }
    var source = account(from);
    var target = account(to);
    long sourceBalance;
    long targetBalance;
    if (transfers.lock()) {
      if (!(transaction.lock(List.of(source, target)) instanceof LockOutcome.Locked(var values))) {
        transaction.rollback();
        return Result.CONFLICT;
      }
      sourceBalance = amount(values.get(source));
      targetBalance = amount(values.get(target));
    } else {
      sourceBalance = amount(transaction.get(source).orElse(null));
      targetBalance = amount(transaction.get(target).orElse(null));
    }
    put(transaction, source, sourceBalance - amount);
    put(transaction, target, targetBalance + amount);
    return switch (transaction.commit()) {
      case CommitOutcome.Committed _ -> Result.COMMITTED;
      case CommitOutcome.RolledBack _ -> Result.CONFLICT;
      case CommitOutcome.Undetermined _ -> Result.UNKNOWN;
    };
  }

  private static void put(Transaction transaction, ByteString account, long amount) {
    transaction.put(account, ByteString.copyFromUtf8(Long.toString(amount)));
  }

  private static long amount(@org.jspecify.annotations.Nullable ByteString value) {
    if (value == null) {
      throw new CairnException(ErrorCode.BUG, "an account is missing: a committed write was lost");
    }
    return Long.parseLong(value.toStringUtf8());
  }

  /// The expected total balance minus the total in one snapshot.
  long missingBalance() {
    Snapshot snapshot = client.at(client.now());
    var end = prefix.concat(ByteString.copyFromUtf8("~"));
    long sum = 0;
    int found = 0;
    for (var pair : snapshot.scan(prefix, end, accounts + 1)) {
      sum += amount(pair.getValue());
      found++;
    }
    if (found != accounts) {
      throw new CairnException(
          ErrorCode.BUG, "found %d accounts, expected %d".formatted(found, accounts));
    }
    return INITIAL_BALANCE * accounts - sum;
  }
}
