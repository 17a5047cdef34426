package dev.cairn.sim.workload;

import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.sim.check.CommitHistory;
import java.util.Optional;
import java.util.TreeMap;

/// Commits blind writes of unique short and long values, and deletions, and records each commit.
final class BackupTxnWorkload implements Workload {
  /// Enough that a lost version is not overwritten at once.
  private static final int KEYS = 40;

  private static final int WRITES_MAX = 4;

  /// Too long to be stored in a write record.
  private static final int LONG_VALUE_BYTES = 300;

  private final Client client;
  private final CommitHistory history;
  private final SimTxnClient txnClient;
  private int values;

  BackupTxnWorkload(Client client, CommitHistory history) {
    this.client = client;
    this.history = history;
    this.txnClient = new SimTxnClient(client);
  }

  @Override
  public void run() {
    client.repeat(this::commitOne);
  }

  private boolean commitOne() {
    var transaction = txnClient.transactions().begin();
    long startTs = transaction.startTs();
    var writes = new TreeMap<String, Optional<String>>();
    int regions = client.cluster().topology().regions();
    for (int i = client.random().nextInt(WRITES_MAX); i >= 0; i--) {
      int number = client.random().nextInt(KEYS);
      writes.put((char) ('a' + number % regions) + "/txn" + number, nextValue());
    }
    writes.forEach((key, value) ->
        value.ifPresentOrElse(
            text -> transaction.put(SimTxnClient.bytes(key), SimTxnClient.bytes(text)),
            () -> transaction.delete(SimTxnClient.bytes(key))));
    switch (transaction.commit()) {
      case CommitOutcome.Committed(var commitTs) -> history.addCommitted(commitTs, writes);
      case CommitOutcome.Undetermined _ -> history.addUndetermined(startTs, writes);
      case CommitOutcome.RolledBack _ -> {}
    }
    return true;
  }

  private Optional<String> nextValue() {
    var unique = client.number() + "-" + ++values;
    return switch (client.random().nextInt(5)) {
      case 0 -> Optional.empty();
      case 1, 2 -> Optional.of(unique + ".".repeat(LONG_VALUE_BYTES));
      default -> Optional.of(unique);
    };
  }
}
