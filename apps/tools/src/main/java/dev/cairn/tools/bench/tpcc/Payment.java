package dev.cairn.tools.bench.tpcc;

import java.util.List;

/// The Payment transaction (clause 2.5): a customer, possibly of another warehouse, pays at this
/// one.
record Payment(int warehouse, int district, CustomerSelector buyer, long amount, long paidAt)
    implements TpccTransaction {
  private static final int DATA_MAX = 500;

  static Payment draw(TpccRandom draws, int warehouse, int warehouses) {
    int district = draws.between(1, TpccLoader.DISTRICTS);
    boolean isRemote = warehouses > 1 && draws.happens(15);
    var buyer =
        isRemote
            ? CustomerSelector.draw(
                draws,
                Terminal.remoteWarehouse(draws, warehouse, warehouses),
                draws.between(1, TpccLoader.DISTRICTS))
            : CustomerSelector.draw(draws, warehouse, district);
    return new Payment(
        warehouse, district, buyer, draws.between(100, 500_000), System.currentTimeMillis());
  }

  @Override
  public Kind kind() {
    return Kind.PAYMENT;
  }

  @Override
  public Step run(TransactionRows rows) {
    int customer = buyer.find(rows);
    var warehouseKey = TpccKeys.warehouse(warehouse);
    var districtKey = TpccKeys.district(warehouse, district);
    var customerKey = TpccKeys.customer(buyer.warehouse(), buyer.district(), customer);
    if (!rows.fetchForUpdate(List.of(warehouseKey, districtKey, customerKey))) {
      return Step.RETRY;
    }
    var warehouseRow = rows.get(warehouseKey, TpccRow.Warehouse::read);
    rows.put(warehouseKey, warehouseRow.receive(amount));
    var districtRow = rows.get(districtKey, TpccRow.District::read);
    rows.put(districtKey, districtRow.receive(amount));
    var payer = rows.get(customerKey, TpccRow.Customer::read);
    rows.put(
        customerKey,
        payer.pay(
            amount, payer.terms().isBadCredit() ? badCreditData(payer, customer) : payer.data()));
    rows.put(
        TpccKeys.history(warehouse, district, rows.timestamp()),
        new TpccRow.History(
            buyer.warehouse(),
            buyer.district(),
            customer,
            paidAt,
            amount,
            warehouseRow.contact().name() + "    " + districtRow.contact().name()));
    return Step.COMMIT;
  }

  /// C_DATA for a customer with bad credit: the newest payment first, truncated to fit.
  private String badCreditData(TpccRow.Customer payer, int customer) {
    var note =
        "%d %d %d %d %d %d|"
            .formatted(customer, buyer.district(), buyer.warehouse(), district, warehouse, amount);
    var all = note + payer.data();
    return all.substring(0, Math.min(all.length(), DATA_MAX));
  }
}
