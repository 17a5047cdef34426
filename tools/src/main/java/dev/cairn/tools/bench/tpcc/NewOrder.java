package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The New-Order transaction (clause 2.4): orders 5 to 15 items. In 1% of orders the last item does
/// not exist, and the transaction rolls back.
record NewOrder(int warehouse, int district, int customer, long enteredAt, List<Wanted> wanted)
    implements Profile {
  private static final int NO_ITEM = Population.ITEMS + 1;

  record Wanted(int item, int supplier, int quantity) {}

  static NewOrder draw(Draws draws, int warehouse, int warehouses) {
    int count = draws.between(5, 15);
    boolean isWrong = draws.happens(1);
    var wanted = new ArrayList<Wanted>();
    for (int i = 1; i <= count; i++) {
      int item = isWrong && i == count ? NO_ITEM : draws.item();
      boolean isRemote = warehouses > 1 && draws.happens(1);
      int supplier = isRemote ? Terminal.other(draws, warehouse, warehouses) : warehouse;
      wanted.add(new Wanted(item, supplier, draws.between(1, 10)));
    }
    int district = draws.between(1, Population.DISTRICTS);
    return new NewOrder(warehouse, district, draws.customer(), System.currentTimeMillis(), wanted);
  }

  @Override
  public Kind kind() {
    return Kind.NEW_ORDER;
  }

  @Override
  public Step run(Rows rows) {
    var warehouseKey = Keys.warehouse(warehouse);
    var districtKey = Keys.district(warehouse, district);
    var customerKey = Keys.customer(warehouse, district, customer);
    var keys = new LinkedHashSet<ByteString>(List.of(warehouseKey, customerKey));
    for (var one : wanted) {
      keys.add(Keys.item(one.item));
      keys.add(Keys.stock(one.supplier, one.item));
    }
    rows.fetch(keys);
    // Lock the district last: all its orders contend for it.
    if (!rows.claim(List.of(districtKey))) {
      return Step.AGAIN;
    }
    var from = rows.get(districtKey, Row.District::read);
    rows.put(districtKey, from.takeOrder());
    long sum = 0;
    for (int i = 0; i < wanted.size(); i++) {
      var item = rows.find(Keys.item(wanted.get(i).item), Row.Item::read);
      if (item.isEmpty()) {
        return Step.ROLL_BACK;
      }
      sum += order(rows, from.nextOrder(), i, item.get());
    }
    int order = from.nextOrder();
    boolean allLocal = wanted.stream().allMatch(one -> one.supplier == warehouse);
    rows.put(
        Keys.order(warehouse, district, order),
        new Row.Order(customer, enteredAt, 0, wanted.size(), allLocal));
    rows.put(Keys.orderOf(warehouse, district, customer, order), new Row.Entry());
    rows.put(Keys.newOrder(warehouse, district, order), new Row.Entry());
    var terms = rows.get(customerKey, Row.Customer::read).terms();
    long tax = rows.get(warehouseKey, Row.Warehouse::read).tax() + from.tax();
    // The total that a terminal would display.
    var _ = total(sum, terms.discount(), tax);
    return Step.COMMIT;
  }

  /// Writes one order line and returns its amount.
  private long order(Rows rows, int order, int index, Row.Item item) {
    var one = wanted.get(index);
    var stockKey = Keys.stock(one.supplier, one.item);
    var stock = rows.get(stockKey, Row.Stock::read);
    rows.put(stockKey, stock.sell(one.quantity, one.supplier != warehouse));
    long amount = one.quantity * item.price();
    rows.put(
        Keys.line(warehouse, district, order, index + 1),
        new Row.Line(one.item, one.supplier, 0, one.quantity, amount, stock.info(district)));
    return amount;
  }

  private static long total(long sum, long discount, long tax) {
    return sum * (10_000 - discount) / 10_000 * (10_000 + tax) / 10_000;
  }
}
