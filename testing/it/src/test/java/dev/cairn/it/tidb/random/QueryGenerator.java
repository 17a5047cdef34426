package dev.cairn.it.tidb.random;

import static dev.cairn.it.tidb.random.Vocabulary.pick;

import dev.cairn.it.tidb.random.Vocabulary.Column;
import dev.cairn.it.tidb.random.Vocabulary.Template;
import java.util.List;
import java.util.Random;

/// Generates queries that place an expression where TiDB pushes it down.
public final class QueryGenerator {
  private static final List<String> ZONES =
      List.of("+00:00", "+00:00", "+05:30", "-08:00", "America/New_York", "Asia/Shanghai");
  private static final List<String> MODES =
      List.of(
          "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO",
          "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO",
          "",
          "STRICT_ALL_TABLES",
          "ALLOW_INVALID_DATES,NO_UNSIGNED_SUBTRACTION");
  private static final List<String> COLLATIONS =
      List.of("utf8mb4_general_ci", "utf8mb4_bin", "utf8mb4_0900_ai_ci", "utf8mb4_unicode_ci");
  private static final String HASH = "SELECT /*+ AGG_TO_COP() HASH_AGG() */ ";
  private static final String STREAM = "SELECT /*+ AGG_TO_COP() STREAM_AGG() */ ";

  /// No shape shows which of several equal values was kept, or sums floating-point numbers.
  private static final List<String> SHAPES =
      List.of(
          Query.VALUES,
          Query.VALUES,
          Query.VALUES,
          Query.VALUES,
          Query.FILTER,
          Query.FILTER,
          "SELECT id FROM $t WHERE $rows AND $e IS NULL ORDER BY id DESC LIMIT 9",
          HASH + "COUNT(*), MIN(id), SUM(id) FROM $t WHERE $rows GROUP BY $e",
          HASH
              + "g, COUNT($e), BIT_XOR($e), BIT_OR($e), BIT_AND($e) FROM $t WHERE $rows GROUP BY g",
          STREAM
              + "COUNT($e), SUM(CAST($e AS DECIMAL(40,8))), AVG(CAST($e AS SIGNED)) FROM $t WHERE $rows",
          "SELECT /*+ LIMIT_TO_COP() */ id FROM $t WHERE $rows ORDER BY $e, id LIMIT 5",
          "SELECT /*+ LIMIT_TO_COP() */ id FROM $t WHERE $rows ORDER BY $e DESC, id LIMIT 2, 4",
          "SELECT JSON_EXTRACT(JSON_ARRAY(id, $e), '$') FROM $t WHERE $rows",
          "INSERT INTO sink SELECT id FROM $t WHERE $rows AND $e");

  private final Random random;
  private final List<Template> roots;
  private final boolean scans;

  /// Generates queries whose outermost function is of a family that matches the regular expression.
  /// The family `scan` reads and aggregates bare columns.
  public QueryGenerator(long seed, String families) {
    random = new Random(seed);
    roots = Vocabulary.FUNCTIONS.stream().filter(f -> f.family().matches(families)).toList();
    scans = "scan".matches(families);
    if (roots.isEmpty() && !scans) {
      throw new IllegalArgumentException("no family in functions.txt matches " + families);
    }
  }

  public Query next() {
    var terms = new TermGenerator(random);
    var table = pick(random, List.of(Table.values()));
    if (roots.isEmpty() || (scans && random.nextInt(8) == 0)) {
      var column = pick(random, Vocabulary.COLUMNS);
      var index = column.isIndexed() && random.nextBoolean() ? column.name() : "";
      return new Query(
          settings(), scanShape(column, terms), Term.column(column.name()), table, index, rows());
    }
    var term = terms.call(pick(random, roots), 1 + random.nextInt(3));
    var first = term.columns().findFirst().orElseThrow();
    boolean indexed =
        Vocabulary.COLUMNS.stream().anyMatch(c -> c.name().equals(first) && c.isIndexed());
    var index = indexed && random.nextInt(8) == 0 ? first : "";
    var settings = settings();
    var shape = pick(random, SHAPES);
    return new Query(withOneResult(settings, shape, term), shape, term, table, index, rows());
  }

  /// Leaves out the settings under which no store can give one right result. TiDB orders a top-N
  /// again, in date modes that it does not send, so the rows would depend on the Region layout. And
  /// without chunks, it rounds a quotient that is a group key.
  private static String withOneResult(String settings, String shape, Term term) {
    if (shape.contains("ORDER BY $e")) {
      return settings.replaceAll("(NO_ZERO_IN_DATE|NO_ZERO_DATE|ALLOW_INVALID_DATES),", "");
    }
    return shape.endsWith("GROUP BY $e") && term.sql().contains(" / ")
        ? settings.replace("chunk_rpc = 0", "chunk_rpc = 1")
        : settings;
  }

  private String scanShape(Column column, TermGenerator terms) {
    var comparison =
        pick(random, Vocabulary.CHOICES.get("comparison")) + " " + terms.constant(column).sql();
    var extremes =
        switch (column.kind()) {
          case "string" -> "WEIGHT_STRING(CONCAT(MIN($e))), WEIGHT_STRING(CONCAT(MAX($e)))";
          case "json" -> "COUNT($e)";
          case "int", "decimal" ->
              "CAST(MIN($e) AS BINARY), CAST(MAX($e) AS BINARY), "
                  // TiDB sums bits as floating-point numbers, where the order matters beyond 53
                  // bits.
                  + (column.type().equals("BIT(64)")
                      ? "SUM($e | 0), AVG($e | 0)"
                      : "SUM($e), AVG($e)");
          default -> "CAST(MIN($e) AS BINARY), CAST(MAX($e) AS BINARY)";
        };
    return switch (random.nextInt(8)) {
      case 0 ->
          "SELECT id, k, CAST($e AS BINARY), late, CAST(late_ts AS BINARY) FROM $t WHERE $rows";
      case 1 -> "SELECT id, CAST($e AS BINARY) FROM $t WHERE $rows AND $e " + comparison;
      case 2 -> "SELECT CAST($e AS BINARY) FROM $t WHERE $rows";
      case 3 -> HASH + "g, " + extremes + " FROM $t WHERE $rows GROUP BY g";
      case 4 -> STREAM + extremes + " FROM $t WHERE $rows";
      case 5 -> STREAM + "COUNT(*), SUM(id) FROM $t WHERE $rows GROUP BY $e";
      default -> pick(random, SHAPES);
    };
  }

  private String rows() {
    int first = random.nextInt(Table.ROWS - 6);
    return switch (random.nextInt(4)) {
      case 0 -> "id < " + Table.ORDINARY_ROWS;
      case 1 -> "id BETWEEN " + first + " AND " + (first + 6);
      default -> "id >= 0";
    };
  }

  private String settings() {
    return "time_zone = '%s', sql_mode = '%s', div_precision_increment = %d, tidb_enable_chunk_rpc = %d, tidb_min_paging_size = %d, collation_connection = '%s'"
        .formatted(
            pick(random, ZONES),
            pick(random, MODES),
            pick(random, List.of(4, 4, 4, 0, 9)),
            random.nextInt(6) == 0 ? 0 : 1,
            random.nextInt(6) == 0 ? 4 : 128,
            pick(random, COLLATIONS));
  }
}
