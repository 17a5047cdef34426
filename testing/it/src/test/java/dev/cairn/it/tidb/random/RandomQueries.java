package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.SqlSession;
import java.util.List;
import java.util.regex.Pattern;

/// Runs seeded random queries on TiDB on Cairn and on the reference, and compares the outcomes.
///
/// | system property | default | meaning |
/// |---|---|---|
/// | `it.seed` | 1 | the seed of the queries |
/// | `it.tidb.data-seed` | `it.seed` | the seed of the rows |
/// | `it.tidb.queries` | 20,000 | the number of queries |
/// | `it.tidb.families` | all | a regular expression for the families in `functions.txt`, and `scan` |
/// | `it.tidb.explain` | `MISMATCH` | a regular expression for the verdicts to reduce and show |
/// | `it.tidb.quick` | false | finds the same mismatches sooner, but counts `BOTH_STORES_DIFFER` as `SAME` |
public final class RandomQueries {
  private static final int DEFAULT_COUNT = 20_000;
  private static final String ALL_FAMILIES = ".*";

  public static final int COUNT = Integer.getInteger("it.tidb.queries", DEFAULT_COUNT);

  private static final long SEED = Long.getLong("it.seed", 1);
  private static final long DATA_SEED = Long.getLong("it.tidb.data-seed", SEED);
  private static final String FAMILIES = System.getProperty("it.tidb.families", ALL_FAMILIES);
  private static final int EXPLAIN_EVERY = 10;

  private final SqlSession cairn;
  private final SqlSession reference;
  private final Report report = new Report();

  public RandomQueries(SqlSession cairn, SqlSession reference) {
    this.cairn = cairn;
    this.reference = reference;
  }

  /// Compares two running servers: `CAIRN_PORT REFERENCE_PORT`. Creates the database
  /// `random_DATASEED` on each, unless an earlier run has.
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) {
    if (arguments.length != 2) {
      throw new IllegalArgumentException("usage: RandomQueries CAIRN_PORT REFERENCE_PORT");
    }
    try (var cairn = new SqlSession(Integer.parseInt(arguments[0]));
        var reference = new SqlSession(Integer.parseInt(arguments[1]))) {
      var queries = new RandomQueries(cairn, reference);
      // An interrupted run prints its report too.
      Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println(queries.report)));
      queries.run();
    }
  }

  /// Whether this run has the queries and rows that the list of [Exemptions] is for.
  public static boolean hasDefaultOptions() {
    return SEED == 1
        && DATA_SEED == 1
        && COUNT == DEFAULT_COUNT
        && FAMILIES.equals(ALL_FAMILIES)
        && !Comparison.IS_QUICK;
  }

  /// Selects the database of the random queries, after creating it if it is not complete.
  public static void prepare(SqlSession session) {
    var database = "random_" + DATA_SEED;
    if (session.attempt("SHOW CREATE TABLE " + database + ".sink").failed()) {
      session.recreate(database);
      List.of(Table.values()).forEach(table -> table.create(session, DATA_SEED));
      session.run("CREATE TABLE sink (id BIGINT)");
    }
    session.run("USE " + database);
    // Of several errors, the first in scan order is then reported.
    session.run("SET tidb_distsql_scan_concurrency = 1, tidb_executor_concurrency = 1");
  }

  public Report run() {
    prepare(cairn);
    prepare(reference);
    var generator = new QueryGenerator(SEED, FAMILIES);
    var shown = System.getProperty("it.tidb.explain", Verdict.MISMATCH.name());
    var reducer = new Reducer(cairn, reference);
    var rowByRow = new RowByRow(cairn, reference);
    for (int i = 0; i < COUNT; i++) {
      var query = generator.next();
      var comparison = Comparison.of(query, cairn, reference);
      var verdict = rowByRow.verdict(comparison);
      report.count(comparison, verdict);
      if (verdict.name().matches(shown)) {
        var reduced = reducer.smallestTerm(comparison);
        report.addDifference(reduced, () -> reducer.describeOnFewRows(reduced));
      }
      if (i % EXPLAIN_EVERY == 0 && !query.term().arguments().isEmpty()) {
        report.countPlan(isPushedDown(query));
      }
    }
    return report;
  }

  /// Whether the operators in the store, apart from the scans, read all the term's columns.
  private boolean isPushedDown(Query query) {
    var operators =
        query.run(cairn, "EXPLAIN " + query.sql()).rows().stream()
            .filter(row -> row.contains("|cop[tikv]|") && !row.contains("Scan_"))
            .toList()
            .toString();
    return query
        .term()
        .columns()
        .allMatch(c -> Pattern.compile("\\." + c + "\\b").matcher(operators).find());
  }
}
