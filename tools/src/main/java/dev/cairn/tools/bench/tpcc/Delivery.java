package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KvPair;

/// The Delivery transaction (clause 2.7): delivers the oldest new order of each district.
record Delivery(int warehouse, int carrier, long deliveredAt) implements Profile {
  static Delivery draw(Draws draws, int warehouse) {
    return new Delivery(warehouse, draws.between(1, 10), System.currentTimeMillis());
  }

  /// An order to deliver.
  private record Parcel(int district, int number, Row.Order order) {}

  @Override
  public Kind kind() {
    return Kind.DELIVERY;
  }

  @Override
  public Step run(Rows rows) {
    var parcels = oldest(rows);
    var claimed = new ArrayList<ByteString>();
    parcels.forEach(one -> claimed.add(Keys.newOrder(warehouse, one.district, one.number)));
    // Lock customers after orders, the order that all transactions use.
    parcels.forEach(one -> claimed.add(customer(one)));
    if (!parcels.isEmpty() && !rows.claim(claimed)) {
      return Step.AGAIN;
    }
    for (var one : parcels) {
      var waiting = Keys.newOrder(warehouse, one.district, one.number);
      if (rows.find(waiting, Row.Entry::read).isEmpty()) {
        return Step.AGAIN;
      }
      rows.delete(waiting);
      deliver(rows, one);
    }
    return Step.COMMIT;
  }

  private ByteString customer(Parcel one) {
    return Keys.customer(warehouse, one.district, one.order.customer());
  }

  private List<Parcel> oldest(Rows rows) {
    var numbers = new int[Population.DISTRICTS + 1];
    var keys = new ArrayList<ByteString>();
    for (int district = 1; district <= Population.DISTRICTS; district++) {
      for (var first : rows.first(Keys.newOrders(warehouse, district), 1)) {
        numbers[district] = Keys.lastNumber(first.getKey());
        keys.add(Keys.order(warehouse, district, numbers[district]));
      }
    }
    rows.fetch(keys);
    var parcels = new ArrayList<Parcel>();
    for (int district = 1; district <= Population.DISTRICTS; district++) {
      int number = numbers[district];
      if (number > 0) {
        var order = rows.get(Keys.order(warehouse, district, number), Row.Order::read);
        parcels.add(new Parcel(district, number, order));
      }
    }
    return parcels;
  }

  private void deliver(Rows rows, Parcel one) {
    rows.put(Keys.order(warehouse, one.district, one.number), one.order.deliver(carrier));
    long sum = 0;
    var lines = Keys.lines(warehouse, one.district, one.number);
    for (KvPair pair : rows.first(lines, Integer.MAX_VALUE)) {
      var line = Row.Line.read(new RowInput(pair.getValue()));
      rows.put(pair.getKey(), line.deliver(deliveredAt));
      sum += line.amount();
    }
    var customerKey = customer(one);
    rows.put(customerKey, rows.get(customerKey, Row.Customer::read).receiveOrder(sum));
  }
}
