package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Stock-Level transaction (clause 2.8): counts items of the last 20 orders with low stock.
record StockLevel(int warehouse, int district, int threshold) implements Profile {
  private static final int ORDERS = 20;

  static StockLevel draw(Draws draws, int warehouse) {
    return new StockLevel(warehouse, draws.between(1, Population.DISTRICTS), draws.between(10, 20));
  }

  @Override
  public Kind kind() {
    return Kind.STOCK_LEVEL;
  }

  @Override
  public Step run(Rows rows) {
    var districtKey = Keys.district(warehouse, district);
    rows.fetch(List.of(districtKey));
    int next = rows.get(districtKey, Row.District::read).nextOrder();
    var lines =
        rows.from(Keys.lines(warehouse, district, next - ORDERS), Keys.lines(warehouse, district));
    var stocks =
        lines.stream()
            .map(line -> Row.Line.read(new RowInput(line.getValue())).item())
            .distinct()
            .map(item -> Keys.stock(warehouse, item))
            .toList();
    rows.fetch(stocks);
    // The count that a terminal would display.
    var _ =
        stocks.stream()
            .filter(key -> rows.get(key, Row.Stock::read).quantity() < threshold)
            .count();
    return Step.COMMIT;
  }
}
