package dev.cairn.it.tidb;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// TPC-H data at scale 0.1. go-tpc generates only whole scales, so this takes the first tenth of
/// each table at scale 1 and maps the foreign keys into those rows.
final class TpchData {
  static final String DATABASE = "tpch";

  private static final int SUPPLIERS = 1_000;
  private static final int PARTS = 20_000;
  private static final int CUSTOMERS = 15_000;

  /// Order keys are sparse: these are 150,000 orders.
  private static final int LAST_ORDER = 600_000;

  /// The last value of each table's first column.
  static final Map<String, Integer> TABLES =
      Map.of(
          "region",
          4,
          "nation",
          24,
          "supplier",
          SUPPLIERS,
          "part",
          PARTS,
          "partsupp",
          PARTS,
          "customer",
          CUSTOMERS,
          "orders",
          LAST_ORDER,
          "lineitem",
          LAST_ORDER);

  /// By this size of its last file, go-tpc has written well over a tenth of every table.
  private static final long ENOUGH_BYTES = 100_000_000;

  private final Path dir;

  /// Has go-tpc create its empty tables on the server and write its rows into the directory.
  TpchData(Tidb tidb, Path dir) {
    this.dir = dir;
    try (var generating =
        tidb.goTpc(
            DATABASE, "tpch", "prepare", "--sf=1", "--output-type=csv", "--output-dir=" + dir)) {
      RealCluster.awaiting("go-tpc generates rows")
          .until(() -> isEnough() || generating.hasExited());
      if (!isEnough()) {
        throw new AssertionError("go-tpc ended early:\n" + generating.output());
      }
    }
  }

  private boolean isEnough() {
    return file("lineitem").toFile().length() > ENOUGH_BYTES;
  }

  private Path file(String table) {
    return dir.resolve(DATABASE + "." + table + ".csv");
  }

  /// Inserts a table's rows on all the servers.
  void load(String table, List<SqlSession> sessions) throws IOException {
    try (var lines = Files.lines(file(table))) {
      lines
          .map(line -> line.split("\\|", -1))
          .takeWhile(fields -> Integer.parseInt(fields[0]) <= TABLES.get(table))
          .map(fields -> values(table, fields))
          .gather(Gatherers.windowFixed(2_000))
          .map(rows -> "INSERT INTO " + table + " VALUES " + String.join(",", rows))
          .forEach(insert -> sessions.parallelStream().forEach(session -> session.run(insert)));
    }
  }

  private static String values(String table, String[] fields) {
    switch (table) {
      case "orders" -> fields[1] = "" + ((Integer.parseInt(fields[1]) - 1) % CUSTOMERS + 1);
      case "partsupp" -> mapPartAndSupplier(fields, 0);
      case "lineitem" -> mapPartAndSupplier(fields, 1);
      default -> {}
    }
    // The text has no quotes of its own, but CSV quotes a field that begins with a space.
    return Arrays.stream(fields)
        .map(field -> field.replace("\"", ""))
        .collect(Collectors.joining("','", "('", "')"));
  }

  private static void mapPartAndSupplier(String[] fields, int at) {
    int part = Integer.parseInt(fields[at]);
    int supplier = Integer.parseInt(fields[at + 1]);
    int which =
        IntStream.range(0, 4)
            .filter(i -> supplierOf(part, i, 10 * SUPPLIERS) == supplier)
            .findFirst()
            .orElseThrow();
    int mapped = (part - 1) % PARTS + 1;
    fields[at] = "" + mapped;
    fields[at + 1] = "" + supplierOf(mapped, which, SUPPLIERS);
  }

  /// One of a part's four suppliers, by clause 4.2.3 of the TPC-H specification.
  private static int supplierOf(int part, int which, int suppliers) {
    return (part + which * (suppliers / 4 + (part - 1) / suppliers)) % suppliers + 1;
  }
}
