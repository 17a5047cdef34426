package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Order-Status transaction (clause 2.6): reads a customer's last order.
record OrderStatus(CustomerSelector buyer) implements TpccTransaction {
  static OrderStatus draw(TpccRandom draws, int warehouse) {
    return new OrderStatus(
        CustomerSelector.draw(draws, warehouse, draws.between(1, TpccLoader.DISTRICTS)));
  }

  @Override
  public Kind kind() {
    return Kind.ORDER_STATUS;
  }

  @Override
  public Step run(TransactionRows rows) {
    int warehouse = buyer.warehouse();
    int district = buyer.district();
    int customer = buyer.find(rows);
    var newest = rows.first(TpccKeys.ordersOf(warehouse, district, customer), 1);
    int number = TpccKeys.orderOf(newest.getFirst().getKey());
    var customerKey = TpccKeys.customer(warehouse, district, customer);
    var orderKey = TpccKeys.order(warehouse, district, number);
    rows.fetch(List.of(customerKey, orderKey));
    var _ = rows.get(customerKey, TpccRow.Customer::read);
    var order = rows.get(orderKey, TpccRow.Order::read);
    TpccConsistencyCheck.expect(
        rows.first(TpccKeys.lines(warehouse, district, number), Integer.MAX_VALUE).size()
            == order.lines(),
        "lines of an order are missing");
    return Step.COMMIT;
  }
}
