package dev.cairn.it.tidb.random;

import static dev.cairn.it.tidb.random.Vocabulary.COLUMNS;
import static dev.cairn.it.tidb.random.Vocabulary.pick;

import dev.cairn.it.tidb.sql.SqlSession;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;

/// The table layouts. All have the columns of the [Vocabulary], an index on most of them, and
/// these: `id` counts the rows, `n` equals it without being a key, `g` forms five groups, and `k`
/// is a string for keys. The columns `late` and `late_ts` are added after the rows.
public enum Table {
  INT_KEY(2, ", PRIMARY KEY (id) CLUSTERED)", "BY (20), (50)"),
  ROW_ID_V1(1, ", UNIQUE KEY (id))", "BY (20), (50)"),
  STRING_KEY(2, ", PRIMARY KEY (k, id) CLUSTERED)", "BY ('b', 0), ('c', 40)"),
  COMPOSITE_KEY_V1(1, ", PRIMARY KEY (id, k) CLUSTERED)", "BY (20, ''), (50, '')"),
  HASH_PARTITIONS(
      2, ", PRIMARY KEY (id) CLUSTERED) PARTITION BY HASH (id) PARTITIONS 3", "BY (40)"),
  RANGE_PARTITIONS(
      2,
      ", UNIQUE KEY (k, n) GLOBAL) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (30), PARTITION high VALUES LESS THAN MAXVALUE)",
      "BY (20)");

  /// The number of rows in each table.
  static final int ROWS = 72;

  /// The first rows hold no extreme values, so that not every query ends in an overflow.
  static final int ORDINARY_ROWS = 24;

  private final int rowFormat;
  private final String keys;
  private final String splitPoints;

  Table(int rowFormat, String keys, String splitPoints) {
    this.rowFormat = rowFormat;
    this.keys = keys;
    this.splitPoints = splitPoints;
  }

  /// The table's name in SQL.
  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Creates and fills the table in the session's database. The same seed gives the same rows.
  public void create(SqlSession session, long seed) {
    session.run(
        "SET sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00', tidb_row_format_version = "
            + rowFormat);
    var definition = new StringJoiner(", ", "CREATE TABLE " + sqlName() + " (", keys);
    definition.add(
        "id BIGINT NOT NULL, n INT, g INT, k VARCHAR(8) COLLATE utf8mb4_general_ci NOT NULL");
    for (var column : COLUMNS) {
      definition.add(column.name() + " " + column.type());
      if (column.isIndexed()) {
        definition.add("KEY %1$s (%1$s)".formatted(column.name()));
      }
    }
    session.run(definition.toString());
    var random = new Random(seed * 31 + name().hashCode());
    var insert = new StringJoiner(", ", "INSERT INTO " + sqlName() + " VALUES ", "");
    for (int id = 0; id < ROWS; id++) {
      insert.add(row(id, random));
    }
    session.run(insert.toString());
    session.run(
        "ALTER TABLE "
            + sqlName()
            + " ADD late DECIMAL(6,2) DEFAULT -1.5, ADD late_ts TIMESTAMP DEFAULT '2020-01-02 03:04:05'");
    session.run("SPLIT TABLE " + sqlName() + " " + splitPoints);
  }

  private static String row(int id, Random random) {
    var row = new StringJoiner(", ", "(", ")");
    row.add(id + ", " + id + ", " + (id % 5 == 0 ? "NULL" : id % 5));
    row.add(pick(random, List.of("'a'", "'A '", "'b'", "'B'", "'ç'", "'d'")));
    for (var column : COLUMNS) {
      if (random.nextInt(8) == 0) {
        row.add("NULL");
      } else {
        row.add(id < ORDINARY_ROWS ? pick(random, column.ordinary()) : column.anyValue(random));
      }
    }
    return row.toString();
  }
}
