package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KvPair;

/// The Delivery transaction (clause 2.7): delivers the oldest new order of each district.
record Delivery(int warehouse, int carrier, long deliveredAt) implements TpccTransaction {
  static Delivery draw(TpccRandom draws, int warehouse) {
    return new Delivery(warehouse, draws.between(1, 10), System.currentTimeMillis());
  }

  /// An order to deliver.
  private record PendingOrder(int district, int number, TpccRow.Order order) {}

  @Override
  public Kind kind() {
    return Kind.DELIVERY;
  }

  @Override
  public Step run(TransactionRows rows) {
    var pendingOrders = oldest(rows);
    var lockKeys = new ArrayList<ByteString>();
    pendingOrders.forEach(
        entry -> lockKeys.add(TpccKeys.newOrder(warehouse, entry.district, entry.number)));
    // Lock customers after orders, the order that all transactions use.
    pendingOrders.forEach(entry -> lockKeys.add(customer(entry)));
    if (!pendingOrders.isEmpty() && !rows.fetchForUpdate(lockKeys)) {
      return Step.RETRY;
    }
    for (var entry : pendingOrders) {
      var newOrderKey = TpccKeys.newOrder(warehouse, entry.district, entry.number);
      if (rows.find(newOrderKey, TpccRow.Entry::read).isEmpty()) {
        return Step.RETRY;
      }
      rows.delete(newOrderKey);
      deliver(rows, entry);
    }
    return Step.COMMIT;
  }

  private ByteString customer(PendingOrder entry) {
    return TpccKeys.customer(warehouse, entry.district, entry.order.customer());
  }

  private List<PendingOrder> oldest(TransactionRows rows) {
    var numbers = new int[TpccLoader.DISTRICTS + 1];
    var keys = new ArrayList<ByteString>();
    for (int district = 1; district <= TpccLoader.DISTRICTS; district++) {
      for (var first : rows.first(TpccKeys.newOrders(warehouse, district), 1)) {
        numbers[district] = TpccKeys.lastNumber(first.getKey());
        keys.add(TpccKeys.order(warehouse, district, numbers[district]));
      }
    }
    rows.fetch(keys);
    var pendingOrders = new ArrayList<PendingOrder>();
    for (int district = 1; district <= TpccLoader.DISTRICTS; district++) {
      int number = numbers[district];
      if (number > 0) {
        var order = rows.get(TpccKeys.order(warehouse, district, number), TpccRow.Order::read);
        pendingOrders.add(new PendingOrder(district, number, order));
      }
    }
    return pendingOrders;
  }

  private void deliver(TransactionRows rows, PendingOrder entry) {
    rows.put(TpccKeys.order(warehouse, entry.district, entry.number), entry.order.deliver(carrier));
    long sum = 0;
    var lines = TpccKeys.lines(warehouse, entry.district, entry.number);
    for (KvPair pair : rows.first(lines, Integer.MAX_VALUE)) {
      var line = TpccRow.Line.read(new RowInput(pair.getValue()));
      rows.put(pair.getKey(), line.deliver(deliveredAt));
      sum += line.amount();
    }
    var customerKey = customer(entry);
    rows.put(customerKey, rows.get(customerKey, TpccRow.Customer::read).receiveOrder(sum));
  }
}
