package dev.cairn.tools.bench.tpcc;

import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.TxnClient;
import java.util.random.RandomGenerator;

/// Somebody at work in one warehouse. For one thread.
public final class Terminal {
  private final TxnClient client;
  private final boolean locks;
  private final Draws draws;
  private final int home;
  private final int warehouses;

  /// What came of an attempt.
  public enum Ending {
    /// It is committed.
    DONE,
    /// It was rolled back, as the specification wants it.
    WITHDRAWN,
    /// Somebody else was faster: it can be tried again.
    CONFLICT,
    /// The cluster did not say in time whether it is committed.
    UNKNOWN
  }

  /// @param locks whether rows are locked before they are read that many want to write
  /// @param home where it works
  /// @param warehouses how many there are
  public Terminal(
      TxnClient client, boolean locks, RandomGenerator random, int home, int warehouses) {
    this.client = client;
    this.locks = locks;
    this.draws = new Draws(random);
    this.home = home;
    this.warehouses = warehouses;
  }

  static int other(Draws draws, int warehouse, int warehouses) {
    int other = draws.between(1, warehouses - 1);
    return other < warehouse ? other : other + 1;
  }

  /// What is to be done next.
  public Profile next() {
    return switch (nextKind()) {
      case NEW_ORDER -> NewOrder.draw(draws, home, warehouses);
      case PAYMENT -> Payment.draw(draws, home, warehouses);
      case ORDER_STATUS -> OrderStatus.draw(draws, home);
      case DELIVERY -> Delivery.draw(draws, home);
      case STOCK_LEVEL -> StockLevel.draw(draws, home);
    };
  }

  private Profile.Kind nextKind() {
    int drawn = draws.between(1, 100);
    for (var kind : Profile.Kind.values()) {
      drawn -= kind.percent;
      if (drawn <= 0) {
        return kind;
      }
    }
    throw new IllegalStateException("the shares of all transactions make 100");
  }

  /// Tries it once. What the cluster does not do in time fails with a
  /// [dev.cairn.base.error.CairnException].
  public Ending attempt(Profile profile) {
    var transaction = client.begin();
    try {
      return switch (profile.run(new Rows(transaction, locks))) {
        case ROLL_BACK -> Ending.WITHDRAWN;
        case AGAIN -> Ending.CONFLICT;
        case COMMIT ->
            switch (transaction.commit()) {
              case CommitOutcome.Committed _ -> Ending.DONE;
              case CommitOutcome.RolledBack _ -> Ending.CONFLICT;
              case CommitOutcome.Unknown _ -> Ending.UNKNOWN;
            };
      };
    } finally {
      transaction.rollback();
    }
  }
}
