package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Payment transaction (clause 2.5): a customer, possibly of another warehouse, pays at this
/// one.
record Payment(int warehouse, int district, Buyer buyer, long amount, long paidAt)
    implements Profile {
  private static final int DATA_MAX = 500;

  static Payment draw(Draws draws, int warehouse, int warehouses) {
    int district = draws.between(1, Population.DISTRICTS);
    boolean isRemote = warehouses > 1 && draws.happens(15);
    var buyer =
        isRemote
            ? Buyer.draw(
                draws,
                Terminal.other(draws, warehouse, warehouses),
                draws.between(1, Population.DISTRICTS))
            : Buyer.draw(draws, warehouse, district);
    return new Payment(
        warehouse, district, buyer, draws.between(100, 500_000), System.currentTimeMillis());
  }

  @Override
  public Kind kind() {
    return Kind.PAYMENT;
  }

  @Override
  public Step run(Rows rows) {
    int customer = buyer.find(rows);
    var warehouseKey = Keys.warehouse(warehouse);
    var districtKey = Keys.district(warehouse, district);
    var customerKey = Keys.customer(buyer.warehouse(), buyer.district(), customer);
    if (!rows.claim(List.of(warehouseKey, districtKey, customerKey))) {
      return Step.AGAIN;
    }
    var here = rows.get(warehouseKey, Row.Warehouse::read);
    rows.put(warehouseKey, here.receive(amount));
    var desk = rows.get(districtKey, Row.District::read);
    rows.put(districtKey, desk.receive(amount));
    var payer = rows.get(customerKey, Row.Customer::read);
    rows.put(
        customerKey,
        payer.pay(amount, payer.terms().isBadCredit() ? note(payer, customer) : payer.data()));
    rows.put(
        Keys.history(warehouse, district, rows.timestamp()),
        new Row.History(
            buyer.warehouse(),
            buyer.district(),
            customer,
            paidAt,
            amount,
            here.contact().name() + "    " + desk.contact().name()));
    return Step.COMMIT;
  }

  /// C_DATA for a customer with bad credit: the newest payment first, truncated to fit.
  private String note(Row.Customer payer, int customer) {
    var note =
        "%d %d %d %d %d %d|"
            .formatted(customer, buyer.district(), buyer.warehouse(), district, warehouse, amount);
    var all = note + payer.data();
    return all.substring(0, Math.min(all.length(), DATA_MAX));
  }
}
