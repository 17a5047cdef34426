package dev.cairn.tools.bench.tpcc;

import dev.cairn.client.Transactions;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.TxnClient;
import java.util.random.RandomGenerator;

/// A TPC-C terminal: generates and runs transactions for one home warehouse. Not thread-safe.
public final class Terminal {
  private final TxnClient client;
  private final boolean pessimistic;
  private final TpccRandom draws;
  private final int home;
  private final int warehouses;

  /// The outcome of one attempt.
  public enum AttemptOutcome {
    COMMITTED,
    /// Rolled back for an invalid input, as the specification requires.
    USER_ROLLBACK,
    /// Rolled back after a conflict; it can be retried.
    CONFLICT,
    /// The commit timed out.
    UNKNOWN
  }

  /// @param client of API V1
  /// @param pessimistic whether contended rows are locked before they are read
  /// @param home the home warehouse
  /// @param warehouses the total number of warehouses
  public Terminal(
      Transactions client, boolean pessimistic, RandomGenerator random, int home, int warehouses) {
    // The public API cannot lock several keys in one request and read others without a lock.
    this.client = client.context().client();
    this.pessimistic = pessimistic;
    this.draws = new TpccRandom(random);
    this.home = home;
    this.warehouses = warehouses;
  }

  static int remoteWarehouse(TpccRandom draws, int warehouse, int warehouses) {
    int other = draws.between(1, warehouses - 1);
    return other < warehouse ? other : other + 1;
  }

  /// Generates the next transaction.
  public TpccTransaction next() {
    return switch (nextKind()) {
      case NEW_ORDER -> NewOrder.draw(draws, home, warehouses);
      case PAYMENT -> Payment.draw(draws, home, warehouses);
      case ORDER_STATUS -> OrderStatus.draw(draws, home);
      case DELIVERY -> Delivery.draw(draws, home);
      case STOCK_LEVEL -> StockLevel.draw(draws, home);
    };
  }

  private TpccTransaction.Kind nextKind() {
    int drawn = draws.between(1, 100);
    for (var kind : TpccTransaction.Kind.values()) {
      drawn -= kind.percent;
      if (drawn <= 0) {
        return kind;
      }
    }
    throw new IllegalStateException("the transaction percentages must add up to 100");
  }

  /// Runs one attempt. A timeout throws [dev.cairn.base.error.CairnException].
  public AttemptOutcome attempt(TpccTransaction profile) {
    var transaction = client.begin();
    try {
      return switch (profile.run(new TransactionRows(transaction, pessimistic))) {
        case ROLL_BACK -> AttemptOutcome.USER_ROLLBACK;
        case RETRY -> AttemptOutcome.CONFLICT;
        case COMMIT ->
            switch (transaction.commit()) {
              case CommitOutcome.Committed _ -> AttemptOutcome.COMMITTED;
              case CommitOutcome.RolledBack _ -> AttemptOutcome.CONFLICT;
              case CommitOutcome.Undetermined _ -> AttemptOutcome.UNKNOWN;
            };
      };
    } finally {
      transaction.rollback();
    }
  }
}
