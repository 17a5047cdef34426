package dev.cairn.benchmarks.sql;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.tools.tidb.TidbProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.stream.IntStream;

/// The tables and workloads of [SqlBenchmark] on one TiDB, through `mysql` and `sysbench`.
record Database(Workspace workspace, TidbProcess.Config tidb) {
  private static final int BATCH_ROWS = 20_000;
  private static final int WARM_UP_RUNS = 3;
  private static final int TIMED_RUNS = 5;

  /// The result of a query and its median time.
  record Timing(String result, long millis) {}

  String sql(String statements) throws IOException {
    var command = command("mysql", "-h127.0.0.1 -P%d -uroot -N -e".formatted(tidb.port()));
    command.add(statements);
    return workspace.run(command);
  }

  String sysbench(String arguments) throws IOException {
    return workspace.run(
        command(
            "sysbench",
            arguments
                + " --db-driver=mysql --mysql-host=127.0.0.1 --mysql-user=root --mysql-db=bench"
                + " --tables=1 --table-size=100000 --rand-type=uniform --threads=8 --mysql-port="
                + tidb.port()));
  }

  /// Creates and fills the tables, unless an earlier run has.
  void load(int rows) throws IOException {
    var loaded = tidb.dir().resolve("loaded");
    if (Files.exists(loaded)) {
      return;
    }
    var numbers = IntStream.range(0, 200).mapToObj(n -> "(" + n + ")").toList();
    sql(
        """
        SET GLOBAL tidb_enable_auto_analyze = OFF;
        DROP DATABASE IF EXISTS bench; CREATE DATABASE bench; USE bench;
        CREATE TABLE numbers (n INT PRIMARY KEY);
        INSERT INTO numbers VALUES %s;
        INSERT INTO numbers SELECT a.n * 200 + b.n FROM numbers a, numbers b WHERE a.n BETWEEN 1 AND %d;
        CREATE TABLE sales (id BIGINT PRIMARY KEY, shop INT, quantity INT, price DECIMAL(10, 2),
          day DATE, note VARCHAR(40))
        """
            .formatted(String.join(",", numbers), BATCH_ROWS / 200 - 1));
    for (int first = 0; first < rows; first += BATCH_ROWS) {
      sql(
          """
          INSERT INTO bench.sales SELECT id, id %% 100, CRC32(id) %% 50, CRC32(-id) %% 100000 / 100,
            '2020-01-01' + INTERVAL id %% 1500 DAY, MD5(id)
          FROM (SELECT n + %d AS id FROM bench.numbers) ids
          """
              .formatted(first));
    }
    sysbench("oltp_common prepare");
    sql("ANALYZE TABLE bench.sales, bench.sbtest1");
    Files.createFile(loaded);
  }

  Timing time(String query) throws IOException {
    for (int run = 0; run < WARM_UP_RUNS; run++) {
      sql(query);
    }
    var result = "";
    var millis = new long[TIMED_RUNS];
    for (int run = 0; run < TIMED_RUNS; run++) {
      long start = System.nanoTime();
      result = sql(query);
      millis[run] = (System.nanoTime() - start) / 1_000_000;
    }
    Arrays.sort(millis);
    return new Timing(result, millis[TIMED_RUNS / 2]);
  }

  long regions() throws IOException {
    return sql("SHOW TABLE bench.sales REGIONS").lines().count();
  }
}
