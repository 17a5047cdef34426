package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.tools.check.ParallelRunner;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Checks the TPC-C consistency conditions on one snapshot. They must hold regardless of concurrent
/// transactions and failures.
public final class TpccConsistencyCheck {

  private final Transactions client;
  private final long timestamp;
  private final int warehouses;
  private final Map<Condition, String> violations = new EnumMap<>(Condition.class);

  /// The amounts paid by and delivered to each customer, by [#index].
  private final AtomicLongArray paid;

  private final AtomicLongArray delivered;

  /// The quantity that each warehouse has sold since loading.
  private final AtomicLongArray sold;

  private final AtomicLongArray receivedByDistricts;
  private final AtomicLongArray receivedByHistory;

  /// The number of delivered orders in each district.
  private final Map<DistrictId, Integer> deliveredOrders = new ConcurrentHashMap<>();

  /// The conditions of clause 3.3.2, and an extra one for stock.
  public enum Condition {
    /// 3.3.2.1.
    WAREHOUSE_RECEIVED("1", "warehouse YTD equals the sum of its districts' YTD"),
    /// 3.3.2.2.
    NEXT_ORDER("2", "the next order ID follows the highest order and new-order IDs"),
    /// 3.3.2.3.
    NEW_ORDERS("3", "new-order IDs have no gaps"),
    /// 3.3.2.4.
    LINES("4", "a district's order lines match its orders' line counts"),
    /// 3.3.2.5.
    CARRIER("5", "an order has no carrier exactly while it is new"),
    /// 3.3.2.6.
    LINES_EACH("6", "each order's lines match its line count"),
    /// 3.3.2.7.
    LINE_DELIVERED("7", "an order line is delivered exactly when its order is"),
    /// 3.3.2.8.
    WAREHOUSE_HISTORY("8", "warehouse YTD equals the sum of its payment history"),
    /// 3.3.2.9.
    DISTRICT_HISTORY("9", "district YTD equals the sum of its payment history"),
    /// 3.3.2.10.
    BALANCE("10", "a customer's balance equals deliveries minus payments"),
    /// 3.3.2.11, extended to account for deliveries during the run.
    DELIVERIES("11", "delivered orders equal the initial ones plus customers' delivery counts"),
    /// 3.3.2.12.
    BALANCE_PAID("12", "a customer's balance plus YTD payments equals deliveries"),
    /// Not in the specification.
    STOCK("+", "stock sold equals the quantity ordered");

    private final String number;
    private final String text;

    Condition(String number, String text) {
      this.number = number;
      this.text = text;
    }
  }

  private TpccConsistencyCheck(Transactions client, int warehouses) {
    this.client = client;
    this.timestamp = client.timestamp();
    this.warehouses = warehouses;
    int customers = warehouses * TpccLoader.DISTRICTS * TpccLoader.CUSTOMERS;
    this.paid = new AtomicLongArray(customers);
    this.delivered = new AtomicLongArray(customers);
    this.sold = new AtomicLongArray(warehouses + 1);
    this.receivedByDistricts = new AtomicLongArray(warehouses + 1);
    this.receivedByHistory = new AtomicLongArray(warehouses + 1);
  }

  /// Reads all tables except ITEM and returns the violated conditions, each with an example.
  ///
  /// @param parallelism the number of districts checked in parallel
  public static Map<Condition, String> run(Transactions client, int warehouses, int parallelism) {
    var audit = new TpccConsistencyCheck(client, warehouses);
    audit.forEachDistrict(parallelism, audit::checkOrders);
    // A second pass, because customers also pay at other warehouses.
    audit.forEachDistrict(parallelism, audit::checkCustomers);
    ParallelRunner.run(
        IntStream.rangeClosed(1, warehouses)
            .<Runnable>mapToObj(warehouse -> () -> audit.warehouse(warehouse))
            .toList(),
        parallelism);
    return audit.violations;
  }

  /// One line for each condition.
  public static List<String> lines(Map<Condition, String> violations) {
    var lines = new ArrayList<String>();
    for (var condition : Condition.values()) {
      var example = violations.get(condition);
      lines.add(
          "%4s %-6s %s%s"
              .formatted(
                  condition.number,
                  example == null ? "holds" : "BROKEN",
                  condition.text,
                  example == null ? "" : ": " + example));
    }
    return lines;
  }

  static String show(ByteString key) {
    return Printable.of(key.toByteArray());
  }

  /// Checks a condition that must hold within any transaction's snapshot.
  static void expect(boolean holds, String message) {
    if (!holds) {
      throw new CairnException(ErrorCode.BUG, message);
    }
  }

  private record DistrictId(int warehouse, int district) {
    @Override
    public String toString() {
      return "warehouse %d, district %d".formatted(warehouse, district);
    }
  }

  private void forEachDistrict(int parallelism, Consumer<DistrictId> work) {
    var all = new ArrayList<Runnable>();
    for (int warehouse = 1; warehouse <= warehouses; warehouse++) {
      for (int district = 1; district <= TpccLoader.DISTRICTS; district++) {
        var place = new DistrictId(warehouse, district);
        all.add(() -> work.accept(place));
      }
    }
    ParallelRunner.run(all, parallelism);
  }

  private static int index(int warehouse, int district, int customer) {
    return ((warehouse - 1) * TpccLoader.DISTRICTS + district - 1) * TpccLoader.CUSTOMERS
        + customer
        - 1;
  }

  private synchronized void check(Condition condition, boolean holds, Object where, Object what) {
    if (!holds) {
      violations.putIfAbsent(condition, where + ": " + what);
    }
  }

  /// Visits all rows whose keys start with `prefix`.
  private void scanPrefix(ByteString prefix, Consumer<KeyValue> work) {
    client.snapshotAt(timestamp).scan(Range.prefix(prefix.toByteArray())).forEach(work);
  }

  private static ByteString key(KeyValue pair) {
    return ByteString.copyFrom(pair.key());
  }

  private static RowInput row(KeyValue pair) {
    return new RowInput(ByteString.copyFrom(pair.value()));
  }

  private RowInput row(ByteString key, Object name) {
    return client
        .snapshotAt(timestamp)
        .get(key.toByteArray())
        .map(bytes -> new RowInput(ByteString.copyFrom(bytes)))
        .orElseThrow(() -> new CairnException(ErrorCode.BUG, name + " is missing"));
  }

  private TpccRow.District district(DistrictId at) {
    return TpccRow.District.read(row(TpccKeys.district(at.warehouse, at.district), at));
  }

  private void checkOrders(DistrictId at) {
    var orders = new TreeMap<Integer, TpccRow.Order>();
    scanPrefix(
        TpccKeys.orders(at.warehouse, at.district),
        pair -> orders.put(TpccKeys.lastNumber(key(pair)), TpccRow.Order.read(row(pair))));
    var newOrders = new TreeSet<Integer>();
    scanPrefix(
        TpccKeys.newOrders(at.warehouse, at.district),
        pair -> newOrders.add(TpccKeys.lastNumber(key(pair))));
    var lines = new HashMap<Integer, Integer>();
    scanPrefix(
        TpccKeys.lines(at.warehouse, at.district),
        pair -> {
          int order = TpccKeys.secondLastNumber(key(pair));
          lines.merge(order, 1, Integer::sum);
          checkLine(at, order, orders.get(order), TpccRow.Line.read(row(pair)));
        });

    var district = district(at);
    check(
        Condition.NEXT_ORDER,
        district.nextOrder() - 1 == orders.lastKey()
            && (newOrders.isEmpty() || newOrders.last().equals(orders.lastKey())),
        at,
        "next %d, newest %d".formatted(district.nextOrder(), orders.lastKey()));
    check(
        Condition.NEW_ORDERS,
        newOrders.isEmpty() || newOrders.last() - newOrders.first() + 1 == newOrders.size(),
        at,
        newOrders.size() + " new orders");
    long expectedLines = orders.values().stream().mapToLong(TpccRow.Order::lines).sum();
    long found = lines.values().stream().mapToLong(Integer::longValue).sum();
    check(
        Condition.LINES,
        expectedLines == found,
        at,
        "%d lines, expected %d".formatted(found, expectedLines));
    orders.forEach((number, order) -> {
      check(Condition.CARRIER, (order.carrier() == 0) == newOrders.contains(number), at, order);
      check(Condition.LINES_EACH, lines.getOrDefault(number, 0) == order.lines(), at, order);
    });
    deliveredOrders.put(at, orders.size() - newOrders.size());
    checkPayments(at, district.received());
  }

  private void checkLine(
      DistrictId at, int number, TpccRow.@Nullable Order order, TpccRow.Line line) {
    if (order == null) {
      check(Condition.LINES_EACH, false, at, "a line of the missing order %d".formatted(number));
      return;
    }
    boolean isDelivered = line.deliveredAt() != 0;
    check(Condition.LINE_DELIVERED, isDelivered == (order.carrier() != 0), at, order);
    if (isDelivered) {
      delivered.addAndGet(index(at.warehouse, at.district, order.customer()), line.amount());
    }
    if (number > TpccLoader.ORDERS) {
      sold.addAndGet(line.supplier(), line.quantity());
    }
  }

  private void checkPayments(DistrictId at, long received) {
    var sum = new AtomicLong();
    scanPrefix(
        TpccKeys.histories(at.warehouse, at.district),
        pair -> {
          var payment = TpccRow.History.read(row(pair));
          sum.addAndGet(payment.amount());
          paid.addAndGet(
              index(payment.warehouse(), payment.district(), payment.customer()), payment.amount());
        });
    check(
        Condition.DISTRICT_HISTORY,
        sum.get() == received,
        at,
        "%d received, %d paid".formatted(received, sum.get()));
    receivedByHistory.addAndGet(at.warehouse, sum.get());
    receivedByDistricts.addAndGet(at.warehouse, received);
  }

  private void checkCustomers(DistrictId at) {
    var deliveries = new AtomicInteger();
    scanPrefix(
        TpccKeys.customers(at.warehouse, at.district),
        pair -> {
          int number = TpccKeys.lastNumber(key(pair));
          int index = index(at.warehouse, at.district, number);
          var account = TpccRow.Customer.read(row(pair)).account();
          deliveries.addAndGet(account.deliveries());
          long deliveredAmount = delivered.get(index);
          var what =
              "customer %d has %s, paid %d for %d"
                  .formatted(number, account, paid.get(index), deliveredAmount);
          check(
              Condition.BALANCE, account.balance() == deliveredAmount - paid.get(index), at, what);
          check(
              Condition.BALANCE_PAID,
              account.balance() + account.paid() == deliveredAmount,
              at,
              what);
        });
    int count = deliveredOrders.getOrDefault(at, 0);
    check(
        Condition.DELIVERIES,
        count == TpccLoader.DELIVERED + deliveries.get(),
        at,
        "%d orders are delivered, %d of them since loading".formatted(count, deliveries.get()));
  }

  private void warehouse(int number) {
    var at = "warehouse " + number;
    long received = TpccRow.Warehouse.read(row(TpccKeys.warehouse(number), at)).received();
    long ofDistricts = receivedByDistricts.get(number);
    long ofHistory = receivedByHistory.get(number);
    check(
        Condition.WAREHOUSE_RECEIVED,
        received == ofDistricts,
        at,
        "%d received, %d by its districts".formatted(received, ofDistricts));
    check(
        Condition.WAREHOUSE_HISTORY,
        received == ofHistory,
        at,
        "%d received, %d paid".formatted(received, ofHistory));
    var count = new AtomicLong();
    scanPrefix(
        TpccKeys.stocks(number), pair -> count.addAndGet(TpccRow.Stock.read(row(pair)).sold()));
    check(
        Condition.STOCK,
        count.get() == sold.get(number),
        at,
        "%d sold from stock, %d ordered".formatted(count.get(), sold.get(number)));
  }
}
