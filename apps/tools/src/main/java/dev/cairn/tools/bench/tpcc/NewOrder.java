package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The New-Order transaction (clause 2.4): orders 5 to 15 items. In 1% of orders the last item does
/// not exist, and the transaction rolls back.
record NewOrder(int warehouse, int district, int customer, long enteredAt, List<OrderItem> items)
    implements TpccTransaction {
  private static final int NO_ITEM = TpccLoader.ITEMS + 1;

  record OrderItem(int item, int supplier, int quantity) {}

  static NewOrder draw(TpccRandom draws, int warehouse, int warehouses) {
    int count = draws.between(5, 15);
    boolean hasInvalidItem = draws.happens(1);
    var items = new ArrayList<OrderItem>();
    for (int i = 1; i <= count; i++) {
      int item = hasInvalidItem && i == count ? NO_ITEM : draws.item();
      boolean isRemote = warehouses > 1 && draws.happens(1);
      int supplier = isRemote ? Terminal.remoteWarehouse(draws, warehouse, warehouses) : warehouse;
      items.add(new OrderItem(item, supplier, draws.between(1, 10)));
    }
    int district = draws.between(1, TpccLoader.DISTRICTS);
    return new NewOrder(warehouse, district, draws.customer(), System.currentTimeMillis(), items);
  }

  @Override
  public Kind kind() {
    return Kind.NEW_ORDER;
  }

  @Override
  public Step run(TransactionRows rows) {
    var warehouseKey = TpccKeys.warehouse(warehouse);
    var districtKey = TpccKeys.district(warehouse, district);
    var customerKey = TpccKeys.customer(warehouse, district, customer);
    var keys = new LinkedHashSet<ByteString>(List.of(warehouseKey, customerKey));
    for (var entry : items) {
      keys.add(TpccKeys.item(entry.item));
      keys.add(TpccKeys.stock(entry.supplier, entry.item));
    }
    rows.fetch(keys);
    // Lock the district last: all its orders contend for it.
    if (!rows.fetchForUpdate(List.of(districtKey))) {
      return Step.RETRY;
    }
    var from = rows.get(districtKey, TpccRow.District::read);
    rows.put(districtKey, from.takeOrder());
    long sum = 0;
    for (int i = 0; i < items.size(); i++) {
      var item = rows.find(TpccKeys.item(items.get(i).item), TpccRow.Item::read);
      if (item.isEmpty()) {
        return Step.ROLL_BACK;
      }
      sum += order(rows, from.nextOrder(), i, item.get());
    }
    int order = from.nextOrder();
    boolean allLocal = items.stream().allMatch(entry -> entry.supplier == warehouse);
    rows.put(
        TpccKeys.order(warehouse, district, order),
        new TpccRow.Order(customer, enteredAt, 0, items.size(), allLocal));
    rows.put(TpccKeys.orderOf(warehouse, district, customer, order), new TpccRow.Entry());
    rows.put(TpccKeys.newOrder(warehouse, district, order), new TpccRow.Entry());
    var terms = rows.get(customerKey, TpccRow.Customer::read).terms();
    long tax = rows.get(warehouseKey, TpccRow.Warehouse::read).tax() + from.tax();
    // The total that a terminal would display.
    var _ = total(sum, terms.discount(), tax);
    return Step.COMMIT;
  }

  /// Writes one order line and returns its amount.
  private long order(TransactionRows rows, int order, int index, TpccRow.Item item) {
    var entry = items.get(index);
    var stockKey = TpccKeys.stock(entry.supplier, entry.item);
    var stock = rows.get(stockKey, TpccRow.Stock::read);
    rows.put(stockKey, stock.sell(entry.quantity, entry.supplier != warehouse));
    long amount = entry.quantity * item.price();
    rows.put(
        TpccKeys.line(warehouse, district, order, index + 1),
        new TpccRow.Line(
            entry.item, entry.supplier, 0, entry.quantity, amount, stock.info(district)));
    return amount;
  }

  private static long total(long sum, long discount, long tax) {
    return sum * (10_000 - discount) / 10_000 * (10_000 + tax) / 10_000;
  }
}
