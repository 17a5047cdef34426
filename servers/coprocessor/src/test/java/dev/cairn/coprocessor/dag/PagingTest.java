package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.aggregate;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.descending;
import static dev.cairn.coprocessor.dag.Plans.hashAggregation;
import static dev.cairn.coprocessor.dag.Plans.integer;
import static dev.cairn.coprocessor.dag.Plans.limit;
import static dev.cairn.coprocessor.dag.Plans.selection;
import static dev.cairn.coprocessor.dag.Plans.streamAggregation;
import static dev.cairn.coprocessor.dag.Plans.topN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.KeyRange;
import java.util.HashMap;
import java.util.List;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import org.junit.jupiter.api.Test;

class PagingTest {
  private static final Expr COUNT_ALL = aggregate(ExprType.Count, BIGINT, integer(1));

  private final Table table = new Table(BIGINT).generate(3000, i -> "" + i % 3);

  @Test
  void pagesTogetherReturnEachRowOnceInEitherDirection() {
    KeyRange[] ranges = {
      Table.range(0, 100), Table.range(150, 151), Table.range(200, 2800), Table.range(5000, 6000)
    };
    var all = table.query(selection(column(1))).in(ranges).rows();
    for (int rows : new int[] {7, 100, 128, 1000}) {
      var query = table.query(selection(column(1))).in(ranges).paged(rows, 0);
      assertThat(query.pages()).hasSizeGreaterThan(1);
      assertThat(query.rows()).isEqualTo(all);
      assertThat(query.backward().rows()).isEqualTo(all.reversed());
    }
  }

  @Test
  void aPageReadsNoMoreThanItReturns() {
    var query = table.query().paged(128, 0);
    assertThat(query.run(query.encoded()).scanned()).isNotNull();
    assertThat(table.pairsRead()).isEqualTo(128);
  }

  @Test
  void aLimitThatIsReachedEndsThePaging() {
    assertThat(table.query(limit(128)).paged(128, 0).pages()).hasSize(1);
  }

  @Test
  void fewGroupsAndASmallTopNNeedOnePage() {
    var counts = table.query(hashAggregation(List.of(column(1)), COUNT_ALL)).returning(BIGINT);
    assertThat(counts.paged(128, 1).pages()).containsExactly(List.of("1000", "1000", "1000"));
    assertThat(table.query(topN(128, descending(0))).paged(128, 1).pages()).hasSize(1);
  }

  @Test
  void aLongAggregationEndsItsPageEarlyOnlyIfTheClientAcceptsPages() {
    var count =
        table.query(hashAggregation(List.of(), COUNT_ALL)).returning(BIGINT).endingPagesEarly();
    assertThat(count.rows()).containsExactly("3000");
    assertThat(count.paged(128, 0).pages()).hasSizeGreaterThan(2);
    assertThat(count.rows().stream().mapToInt(Integer::parseInt).sum()).isEqualTo(3000);
  }

  @Test
  void manyGroupsArePagedWithoutLosingARow() {
    var sevens = new Table(BIGINT).generate(7000, i -> "" + i / 7);
    var keys = List.of(column(1));
    for (var executor :
        List.of(hashAggregation(keys, COUNT_ALL), streamAggregation(keys, COUNT_ALL))) {
      var forward = sevens.query(executor).returning(BIGINT, BIGINT).paged(50, 0);
      var backward = sevens.query(executor).returning(BIGINT, BIGINT).paged(50, 0).backward();
      for (var query : List.of(forward, backward)) {
        assertThat(query.pages()).hasSizeGreaterThan(2);
        var merged = new HashMap<String, Integer>();
        for (var row : query.rows()) {
          var parts = row.split(",", -1);
          merged.merge(parts[1], Integer.parseInt(parts[0]), Integer::sum);
        }
        assertThat(merged.values()).hasSize(1000).containsOnly(7);
      }
    }
  }

  @Test
  void aTopNLargerThanAPageReturnsItsRowsInSeveralPages() {
    var query = table.query(topN(500, descending(0))).paged(128, 0);
    assertThat(query.pages()).hasSizeGreaterThan(1);
    assertThat(query.rows()).containsAll(table.query(topN(500, descending(0))).rows());
  }

  @Test
  void theLimitInBytesCountsWhatIsScannedEvenIfNothingIsReturned() {
    assertThat(table.query(selection(integer(0))).paged(0, 10_000).pages())
        .hasSizeGreaterThan(2)
        .containsOnly(List.of());
    assertThat(table.query().paged(0, 10_000).rows()).isEqualTo(table.query().rows());
  }

  @Test
  void wideRowsAndGroupsArePagedToFitTheMemory() {
    var wide = new Table(TEXT).generate(80, i -> i + "x".repeat(500_000));
    var groups = wide.query(hashAggregation(List.of(column(1)), COUNT_ALL)).returning(BIGINT);
    for (var query : List.of(wide.query(), groups)) {
      assertThatThrownBy(query.withMemory(32 << 20)::rows).hasMessageContaining("memory");
      assertThat(query.paged(128, 0).rows().size()).isEqualTo(80);
    }
  }
}
