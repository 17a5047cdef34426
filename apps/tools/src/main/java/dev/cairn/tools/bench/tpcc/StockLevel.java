package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Stock-Level transaction (clause 2.8): counts items of the last 20 orders with low stock.
record StockLevel(int warehouse, int district, int threshold) implements TpccTransaction {
  private static final int ORDERS = 20;

  static StockLevel draw(TpccRandom draws, int warehouse) {
    return new StockLevel(warehouse, draws.between(1, TpccLoader.DISTRICTS), draws.between(10, 20));
  }

  @Override
  public Kind kind() {
    return Kind.STOCK_LEVEL;
  }

  @Override
  public Step run(TransactionRows rows) {
    var districtKey = TpccKeys.district(warehouse, district);
    rows.fetch(List.of(districtKey));
    int next = rows.get(districtKey, TpccRow.District::read).nextOrder();
    var lines =
        rows.from(
            TpccKeys.lines(warehouse, district, next - ORDERS),
            TpccKeys.lines(warehouse, district));
    var stocks =
        lines.stream()
            .map(line -> TpccRow.Line.read(new RowInput(line.getValue())).item())
            .distinct()
            .map(item -> TpccKeys.stock(warehouse, item))
            .toList();
    rows.fetch(stocks);
    // The count that a terminal would display.
    var _ =
        stocks.stream()
            .filter(key -> rows.get(key, TpccRow.Stock::read).quantity() < threshold)
            .count();
    return Step.COMMIT;
  }
}
