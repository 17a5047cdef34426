package dev.cairn.tools.bench.tpcc;

/// A customer as somebody asks for one: in 60 of 100 cases by last name.
///
/// @param last empty if the number is known
record Buyer(int warehouse, int district, int number, String last) {
  static Buyer draw(Draws draws, int warehouse, int district) {
    return draws.happens(60)
        ? new Buyer(warehouse, district, 0, draws.lastName())
        : new Buyer(warehouse, district, draws.customer(), "");
  }

  /// The number: of several with the same name, the one in the middle by first name.
  int find(Rows rows) {
    if (last.isEmpty()) {
      return number;
    }
    var named = Keys.customersNamed(warehouse, district, last);
    var all = rows.first(named, Population.CUSTOMERS);
    return Keys.lastNumber(all.get((all.size() - 1) / 2).getKey());
  }
}
