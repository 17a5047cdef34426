package dev.cairn.tools.bench.tpcc;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.Transactions;
import dev.cairn.tools.bench.keys.BenchmarkKeys;
import dev.cairn.tools.check.ParallelRunner;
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
public final class TpccLoader {
  static final int ITEMS = 100_000;
  static final int DISTRICTS = 10;
  static final int CUSTOMERS = 3_000;

  /// Orders per district, one for each customer.
  static final int ORDERS = 3_000;

  /// Orders up to this number start out delivered.
  static final int DELIVERED = 2_100;

  /// Each customer's initial payment, in cents.
  private static final long PAID = 1_000;

  private static final int BATCH_ROWS = 1_000;
  private static final int BATCH_CUSTOMERS = 250;
  private static final int BATCH_ORDERS = 75;
  private static final long TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

  private final Transactions client;
  private final int warehouses;
  private final long now = System.currentTimeMillis();
  private final LongAdder rows = new LongAdder();
  private volatile boolean failed;

  /// Creates a loader for this many warehouses.
  public TpccLoader(Transactions client, int warehouses) {
    this.client = client;
    this.warehouses = warehouses;
  }

  /// Counts the loaded warehouses.
  public static int warehouses(Transactions client) {
    var snapshot = client.snapshot();
    int last = 0;
    while (snapshot.get(TpccKeys.warehouse(last + 1).toByteArray()).isPresent()) {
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
  /// @param parallelism the number of parallel transactions
  public void load(int parallelism) {
    BenchmarkKeys.delete(client, TpccKeys.all().toByteArray());
    var tasks = new ArrayList<Runnable>();
    addBatches(tasks, ITEMS, BATCH_ROWS, TpccLoader::item);
    for (int w = 1; w <= warehouses; w++) {
      int warehouse = w;
      addBatches(tasks, ITEMS, BATCH_ROWS, (draws, item) -> stock(draws, warehouse, item));
      for (int d = 1; d <= DISTRICTS; d++) {
        int district = d;
        addBatches(
            tasks,
            CUSTOMERS,
            BATCH_CUSTOMERS,
            (draws, customer) -> customer(draws, warehouse, district, customer));
        var buyers = buyers(warehouse, district);
        addBatches(
            tasks,
            ORDERS,
            BATCH_ORDERS,
            (draws, order) -> order(draws, warehouse, district, order, buyers.get(order - 1)));
      }
    }
    ParallelRunner.run(tasks, parallelism);
    var last = new ArrayList<Runnable>();
    addBatches(last, warehouses, 1, TpccLoader::warehouse);
    ParallelRunner.run(last, parallelism);
  }

  /// Generates the rows for one item, customer, order or warehouse.
  private interface RowGenerator {
    Map<ByteString, TpccRow> make(TpccRandom draws, int number);
  }

  private void addBatches(List<Runnable> tasks, int count, int batchSize, RowGenerator generator) {
    for (int from = 1; from <= count; from += batchSize) {
      int first = from;
      int end = Math.min(count + 1, from + batchSize);
      tasks.add(() -> {
        var draws = new TpccRandom(new SplittableRandom());
        var all = new HashMap<ByteString, ByteString>();
        for (int number = first; number < end && !failed; number++) {
          generator.make(draws, number).forEach((key, row) -> all.put(key, row.bytes()));
        }
        write(all);
      });
    }
  }

  /// Retries the write until it is known to be committed.
  private void write(Map<ByteString, ByteString> all) {
    long startNanos = System.nanoTime();
    while (!failed) {
      try (var transaction = client.begin()) {
        all.forEach((key, value) -> transaction.put(key.toByteArray(), value.toByteArray()));
        transaction.commit();
        rows.add(all.size());
        return;
      } catch (CairnException e) {
        if (System.nanoTime() - startNanos > TIMEOUT_NANOS) {
          failed = true;
          throw new CairnException(
              ErrorCode.REQUEST_FAILED, "cannot write rows: " + e.getMessage(), e);
        }
      }
    }
  }

  private static Map<ByteString, TpccRow> item(TpccRandom draws, int item) {
    return Map.of(
        TpccKeys.item(item),
        new TpccRow.Item(
            draws.between(1, 10_000),
            draws.text(14, 24),
            draws.between(100, 10_000),
            draws.description()));
  }

  private static Map<ByteString, TpccRow> warehouse(TpccRandom draws, int warehouse) {
    var made = new HashMap<ByteString, TpccRow>();
    long ofDistrict = CUSTOMERS * PAID;
    for (int district = 1; district <= DISTRICTS; district++) {
      made.put(
          TpccKeys.district(warehouse, district),
          new TpccRow.District(
              draws.contact(draws.text(6, 10)), draws.between(0, 2_000), ofDistrict, ORDERS + 1));
    }
    made.put(
        TpccKeys.warehouse(warehouse),
        new TpccRow.Warehouse(
            draws.contact(draws.text(6, 10)), draws.between(0, 2_000), DISTRICTS * ofDistrict));
    return made;
  }

  private static Map<ByteString, TpccRow> stock(TpccRandom draws, int warehouse, int item) {
    int infos = 24 * DISTRICTS;
    return Map.of(
        TpccKeys.stock(warehouse, item),
        new TpccRow.Stock(
            draws.between(10, 100), draws.text(infos, infos), 0, 0, 0, draws.description()));
  }

  private Map<ByteString, TpccRow> customer(
      TpccRandom draws, int warehouse, int district, int customer) {
    var row =
        new TpccRow.Customer(
            new TpccRow.Person(
                draws.contact(draws.lastNameOf(customer)),
                draws.text(8, 16),
                "OE",
                draws.digits(16),
                now),
            new TpccRow.Terms(draws.happens(10) ? "BC" : "GC", 5_000_000, draws.between(0, 5_000)),
            new TpccRow.Account(-PAID, PAID, 1, 0),
            draws.text(300, 500));
    return Map.of(
        TpccKeys.customer(warehouse, district, customer), row,
        TpccKeys.customerNamed(warehouse, district, row, customer), new TpccRow.Entry(),
        TpccKeys.history(warehouse, district, customer),
            new TpccRow.History(warehouse, district, customer, now, PAID, draws.text(12, 24)));
  }

  /// A permutation that assigns one order to each customer.
  private static List<Integer> buyers(int warehouse, int district) {
    var buyers = new ArrayList<>(IntStream.rangeClosed(1, CUSTOMERS).boxed().toList());
    Collections.shuffle(buyers, new Random((long) warehouse * DISTRICTS + district));
    return buyers;
  }

  private Map<ByteString, TpccRow> order(
      TpccRandom draws, int warehouse, int district, int order, int customer) {
    boolean isDelivered = order <= DELIVERED;
    int lines = draws.between(5, 15);
    var made = new HashMap<ByteString, TpccRow>();
    int carrier = isDelivered ? draws.between(1, 10) : 0;
    made.put(
        TpccKeys.order(warehouse, district, order),
        new TpccRow.Order(customer, now, carrier, lines, true));
    made.put(TpccKeys.orderOf(warehouse, district, customer, order), new TpccRow.Entry());
    if (!isDelivered) {
      made.put(TpccKeys.newOrder(warehouse, district, order), new TpccRow.Entry());
    }
    for (int line = 1; line <= lines; line++) {
      made.put(
          TpccKeys.line(warehouse, district, order, line),
          new TpccRow.Line(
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
            TpccKeys.stocks(1),
            TpccKeys.district(1, 0),
            TpccKeys.lines(1, 0),
            TpccKeys.warehouse(1),
            TpccKeys.customers(1, 0),
            TpccKeys.orders(1, 0),
            TpccKeys.newOrders(1, 0));
    var keys = new ArrayList<>(tables.subList(0, Math.min(count, tables.size())));
    int stockParts = count - keys.size() + 1;
    for (int part = 1; part < stockParts; part++) {
      keys.add(TpccKeys.stock(1, part * (ITEMS / stockParts)));
    }
    keys.sort(ByteString.unsignedLexicographicalComparator());
    return keys;
  }
}
