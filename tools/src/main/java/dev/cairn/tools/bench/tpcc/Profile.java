package dev.cairn.tools.bench.tpcc;

/// One of the five transactions with what it was given, which stays the same however often it is
/// tried.
public sealed interface Profile permits NewOrder, Payment, OrderStatus, Delivery, StockLevel {
  /// The five, and how many of 100 are of each kind.
  enum Kind {
    /// An order of 5 to 15 items; what is measured.
    NEW_ORDER("New-Order", 45),
    /// A customer pays.
    PAYMENT("Payment", 43),
    /// Where is a customer's last order?
    ORDER_STATUS("Order-Status", 4),
    /// The oldest order of each district is delivered.
    DELIVERY("Delivery", 4),
    /// What of the last orders' items runs short?
    STOCK_LEVEL("Stock-Level", 4);

    private final String label;
    final int percent;

    Kind(String label, int percent) {
      this.label = label;
      this.percent = percent;
    }

    /// As the specification writes it.
    public String label() {
      return label;
    }
  }

  /// What is to become of the transaction.
  enum Step {
    COMMIT,
    /// As the specification wants it: a user has made a mistake.
    ROLL_BACK,
    /// Somebody else was faster.
    AGAIN
  }

  /// Which of the five it is.
  Kind kind();

  /// Does it.
  Step run(Rows rows);
}
