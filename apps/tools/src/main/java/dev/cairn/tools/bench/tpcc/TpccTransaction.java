package dev.cairn.tools.bench.tpcc;

/// One of the five TPC-C transactions with its input, which stays the same across retries.
public sealed interface TpccTransaction
    permits NewOrder, Payment, OrderStatus, Delivery, StockLevel {
  /// The transaction types and their percentages of the mix.
  enum Kind {
    /// Orders 5 to 15 items; tpmC counts these.
    NEW_ORDER("New-Order", 45),
    /// Records a customer's payment.
    PAYMENT("Payment", 43),
    /// Reads a customer's last order.
    ORDER_STATUS("Order-Status", 4),
    /// Delivers the oldest new order of each district.
    DELIVERY("Delivery", 4),
    /// Counts recently ordered items with low stock.
    STOCK_LEVEL("Stock-Level", 4);

    private final String label;
    final int percent;

    Kind(String label, int percent) {
      this.label = label;
      this.percent = percent;
    }

    /// The name in the specification.
    public String label() {
      return label;
    }
  }

  /// How to end the transaction.
  enum Step {
    COMMIT,
    /// An invalid input, which the specification requires.
    ROLL_BACK,
    /// A conflict; retry.
    RETRY
  }

  Kind kind();

  /// Runs the transaction's reads and writes.
  Step run(TransactionRows rows);
}
