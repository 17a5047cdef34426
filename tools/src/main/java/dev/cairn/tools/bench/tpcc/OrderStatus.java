package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Order-Status transaction (clause 2.6): reads a customer's last order.
record OrderStatus(Buyer buyer) implements Profile {
  static OrderStatus draw(Draws draws, int warehouse) {
    return new OrderStatus(Buyer.draw(draws, warehouse, draws.between(1, Population.DISTRICTS)));
  }

  @Override
  public Kind kind() {
    return Kind.ORDER_STATUS;
  }

  @Override
  public Step run(Rows rows) {
    int warehouse = buyer.warehouse();
    int district = buyer.district();
    int customer = buyer.find(rows);
    var newest = rows.first(Keys.ordersOf(warehouse, district, customer), 1);
    int number = Keys.orderOf(newest.getFirst().getKey());
    var customerKey = Keys.customer(warehouse, district, customer);
    var orderKey = Keys.order(warehouse, district, number);
    rows.fetch(List.of(customerKey, orderKey));
    var _ = rows.get(customerKey, Row.Customer::read);
    var order = rows.get(orderKey, Row.Order::read);
    Audit.expect(
        rows.first(Keys.lines(warehouse, district, number), Integer.MAX_VALUE).size()
            == order.lines(),
        "lines of an order are missing");
    return Step.COMMIT;
  }
}
