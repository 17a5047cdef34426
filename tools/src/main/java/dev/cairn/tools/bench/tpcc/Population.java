package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.TxnClient;
import dev.cairn.tools.check.AtOnce;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// Loads the initial TPC-C data (clause 4.3.3) in parallel transactions of about 1,000 rows.
///
/// WAREHOUSE rows are written last, so their presence shows that the load completed.
public final class Population {
  static final int ITEMS = 100_000;
  static final int DISTRICTS = 10;
  static final int CUSTOMERS = 3_000;

  /// Orders per district, one for each customer.
  static final int ORDERS = 3_000;

  /// Orders up to this number start out delivered.
  static final int DELIVERED = 2_100;

  /// Each customer's initial payment, in cents.
  private static final long PAID = 1_000;

  private static final int ROWS_AT_ONCE = 1_000;
  private static final int CUSTOMERS_AT_ONCE = 250;
  private static final int ORDERS_AT_ONCE = 75;
  private static final long PATIENCE_NANOS = Duration.ofMinutes(1).toNanos();

  private final TxnClient client;
  private final int warehouses;
  private final long now = System.currentTimeMillis();
  private final LongAdder rows = new LongAdder();
  private volatile boolean failed;

  /// Creates a loader for this many warehouses.
  public Population(TxnClient client, int warehouses) {
    this.client = client;
    this.warehouses = warehouses;
  }

  /// Counts the loaded warehouses.
  public static int warehouses(TxnClient client) {
    var snapshot = client.at(client.now());
    int last = 0;
    while (snapshot.get(Keys.warehouse(last + 1)).isPresent()) {
      last++;
    }
    return last;
  }

  /// How many rows have been written so far.
  public long rows() {
    return rows.sum();
  }

  /// Deletes the data of an earlier run and loads all tables.
  ///
  /// @param atOnce the number of parallel transactions
  public void load(int atOnce) {
    client.deleteRange(Keys.all(), Keys.behind(Keys.all()));
    var pieces = new ArrayList<Runnable>();
    inParts(pieces, ITEMS, ROWS_AT_ONCE, Population::item);
    for (int w = 1; w <= warehouses; w++) {
      int warehouse = w;
      inParts(pieces, ITEMS, ROWS_AT_ONCE, (draws, item) -> stock(draws, warehouse, item));
      for (int d = 1; d <= DISTRICTS; d++) {
        int district = d;
        inParts(
            pieces,
            CUSTOMERS,
            CUSTOMERS_AT_ONCE,
            (draws, customer) -> customer(draws, warehouse, district, customer));
        var buyers = buyers(warehouse, district);
        inParts(
            pieces,
            ORDERS,
            ORDERS_AT_ONCE,
            (draws, order) -> order(draws, warehouse, district, order, buyers.get(order - 1)));
      }
    }
    AtOnce.run(pieces, atOnce);
    var last = new ArrayList<Runnable>();
    inParts(last, warehouses, 1, Population::warehouse);
    AtOnce.run(last, atOnce);
  }

  /// Generates the rows for one item, customer, order or warehouse.
  private interface Maker {
    Map<ByteString, Row> make(Draws draws, int number);
  }

  private void inParts(List<Runnable> pieces, int count, int atOnce, Maker maker) {
    for (int from = 1; from <= count; from += atOnce) {
      int first = from;
      int end = Math.min(count + 1, from + atOnce);
      pieces.add(() -> {
        var draws = new Draws(new SplittableRandom());
        var all = new HashMap<ByteString, ByteString>();
        for (int number = first; number < end && !failed; number++) {
          maker.make(draws, number).forEach((key, row) -> all.put(key, row.bytes()));
        }
        write(all);
      });
    }
  }

  /// Retries the write until it is known to be committed.
  private void write(Map<ByteString, ByteString> all) {
    long begun = System.nanoTime();
    while (!failed) {
      String why;
      try {
        var transaction = client.begin();
        all.forEach(transaction::put);
        switch (transaction.commit()) {
          case CommitOutcome.Committed _ -> {
            rows.add(all.size());
            return;
          }
          case CommitOutcome.RolledBack(var reason) -> why = reason;
          case CommitOutcome.Unknown(var reason) -> why = reason;
        }
      } catch (CairnException late) {
        why = String.valueOf(late.getMessage());
      }
      if (System.nanoTime() - begun > PATIENCE_NANOS) {
        failed = true;
        throw new CairnException(ErrorCode.REQUEST_FAILED, "cannot write rows: " + why);
      }
    }
  }

  private static Map<ByteString, Row> item(Draws draws, int item) {
    return Map.of(
        Keys.item(item),
        new Row.Item(
            draws.between(1, 10_000),
            draws.text(14, 24),
            draws.between(100, 10_000),
            draws.description()));
  }

  private static Map<ByteString, Row> warehouse(Draws draws, int warehouse) {
    var made = new HashMap<ByteString, Row>();
    long ofDistrict = CUSTOMERS * PAID;
    for (int district = 1; district <= DISTRICTS; district++) {
      made.put(
          Keys.district(warehouse, district),
          new Row.District(
              draws.contact(draws.text(6, 10)), draws.between(0, 2_000), ofDistrict, ORDERS + 1));
    }
    made.put(
        Keys.warehouse(warehouse),
        new Row.Warehouse(
            draws.contact(draws.text(6, 10)), draws.between(0, 2_000), DISTRICTS * ofDistrict));
    return made;
  }

  private static Map<ByteString, Row> stock(Draws draws, int warehouse, int item) {
    int infos = 24 * DISTRICTS;
    return Map.of(
        Keys.stock(warehouse, item),
        new Row.Stock(
            draws.between(10, 100), draws.text(infos, infos), 0, 0, 0, draws.description()));
  }

  private Map<ByteString, Row> customer(Draws draws, int warehouse, int district, int customer) {
    var row =
        new Row.Customer(
            new Row.Person(
                draws.contact(draws.lastNameOf(customer)),
                draws.text(8, 16),
                "OE",
                draws.digits(16),
                now),
            new Row.Terms(draws.happens(10) ? "BC" : "GC", 5_000_000, draws.between(0, 5_000)),
            new Row.Account(-PAID, PAID, 1, 0),
            draws.text(300, 500));
    return Map.of(
        Keys.customer(warehouse, district, customer), row,
        Keys.customerNamed(warehouse, district, row, customer), new Row.Entry(),
        Keys.history(warehouse, district, customer),
            new Row.History(warehouse, district, customer, now, PAID, draws.text(12, 24)));
  }

  /// A permutation that assigns one order to each customer.
  private static List<Integer> buyers(int warehouse, int district) {
    var buyers = new ArrayList<>(IntStream.rangeClosed(1, CUSTOMERS).boxed().toList());
    Collections.shuffle(buyers, new Random((long) warehouse * DISTRICTS + district));
    return buyers;
  }

  private Map<ByteString, Row> order(
      Draws draws, int warehouse, int district, int order, int customer) {
    boolean isDelivered = order <= DELIVERED;
    int lines = draws.between(5, 15);
    var made = new HashMap<ByteString, Row>();
    int carrier = isDelivered ? draws.between(1, 10) : 0;
    made.put(
        Keys.order(warehouse, district, order), new Row.Order(customer, now, carrier, lines, true));
    made.put(Keys.orderOf(warehouse, district, customer, order), new Row.Entry());
    if (!isDelivered) {
      made.put(Keys.newOrder(warehouse, district, order), new Row.Entry());
    }
    for (int line = 1; line <= lines; line++) {
      made.put(
          Keys.line(warehouse, district, order, line),
          new Row.Line(
              draws.between(1, ITEMS),
              warehouse,
              isDelivered ? now : 0,
              5,
              isDelivered ? 0 : draws.between(1, 999_999),
              draws.text(24, 24)));
    }
    return made;
  }

  /// Up to `count` ascending split keys for the first warehouse: by table, then within its stock.
  public static List<ByteString> splitKeys(int count) {
    var tables =
        List.of(
            Keys.stocks(1),
            Keys.district(1, 0),
            Keys.lines(1, 0),
            Keys.warehouse(1),
            Keys.customers(1, 0),
            Keys.orders(1, 0),
            Keys.newOrders(1, 0));
    var keys = new ArrayList<>(tables.subList(0, Math.min(count, tables.size())));
    int stockParts = count - keys.size() + 1;
    for (int part = 1; part < stockParts; part++) {
      keys.add(Keys.stock(1, part * (ITEMS / stockParts)));
    }
    keys.sort(ByteString.unsignedLexicographicalComparator());
    return keys;
  }
}
