package dev.cairn.tools.bench.tpcc;

/// Selects a customer, by last name in 60% of cases and otherwise by number.
///
/// @param last empty when selecting by number
record CustomerSelector(int warehouse, int district, int number, String last) {
  static CustomerSelector draw(TpccRandom draws, int warehouse, int district) {
    return draws.happens(60)
        ? new CustomerSelector(warehouse, district, 0, draws.lastName())
        : new CustomerSelector(warehouse, district, draws.customer(), "");
  }

  /// The customer's number. Among customers with the same last name, picks the median by first
  /// name.
  int find(TransactionRows rows) {
    if (last.isEmpty()) {
      return number;
    }
    var named = TpccKeys.customersNamed(warehouse, district, last);
    var all = rows.first(named, TpccLoader.CUSTOMERS);
    return TpccKeys.lastNumber(all.get((all.size() - 1) / 2).getKey());
  }
}
