package dev.cairn.tools.bench.tpcc;

/// Selects a customer, by last name in 60% of cases and otherwise by number.
///
/// @param last empty when selecting by number
record Buyer(int warehouse, int district, int number, String last) {
  static Buyer draw(Draws draws, int warehouse, int district) {
    return draws.happens(60)
        ? new Buyer(warehouse, district, 0, draws.lastName())
        : new Buyer(warehouse, district, draws.customer(), "");
  }

  /// The customer's number. Among customers with the same last name, picks the median by first
  /// name.
  int find(Rows rows) {
    if (last.isEmpty()) {
      return number;
    }
    var named = Keys.customersNamed(warehouse, district, last);
    var all = rows.first(named, Population.CUSTOMERS);
    return Keys.lastNumber(all.get((all.size() - 1) / 2).getKey());
  }
}
