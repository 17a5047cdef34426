package dev.cairn.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ResultsTest {
  @Test
  void theTableSumsTheErrorsOfEachCause() {
    var results = new Results();
    for (var errors : List.of(Map.of("not_leader", 2L), Map.of("not_leader", 3L, "lost", 1L))) {
      results.add("put", Results.CAIRN, new Results.Sample(1, 1, errors, Map.of()));
    }
    assertThat(results.table()).contains("| 6 (1 × lost; 5 × not_leader) |");
  }

  @Test
  void onlyRefusalsOfOverloadAreCountedApartFromErrors() {
    var errors =
        Map.of(
            "server_is_busy: this store is overloaded (bottleneck: cpu)", 5L,
            "server_is_busy: this store is overloaded (bottleneck: disk)", 2L,
            "server_is_busy: out of memory", 1L);
    var sample = new Results.Sample(1, 1, errors, Map.of()).withOverloadApart();
    assertThat(sample.errors()).isEqualTo(Map.of("server_is_busy: out of memory", 1L));
    assertThat(sample.figures()).isEqualTo(Map.of("attempts refused as overload", 7.0));
  }

  @Test
  void theTableComparesMediansAndSumsErrors() {
    var results = new Results();
    results.add("put", Results.CAIRN, new Results.Sample(900, 1, 1));
    results.add("put", Results.CAIRN, new Results.Sample(100, 9, 0));
    results.add("put", Results.CAIRN, new Results.Sample(200, 2, 2));
    results.add("put", "etcd", new Results.Sample(80, 5, 0));
    assertThat(results.table())
        .contains(
            "| put | Cairn | 200 | 100 to 900 | 2.0 µs | 3 |  |",
            "| put | etcd | 80 | 80 to 80 | 5.0 µs | 0 | 2.50 |");
  }

  @Test
  void furtherResultsAreMediansToo() {
    var results = new Results();
    for (int pause : new int[] {70, 10, 20}) {
      results.add(
          "put", Results.CAIRN, new Results.Sample(1, 1, 0).with("pause", pause).with("dips", 1));
    }
    assertThat(results.table()).contains("| pause: 20.0; dips: 1.0 |");
  }

  @Test
  void ycsbIntervalsGiveTheSlowSecondsAndAreNotCountedTwice() throws IOException {
    var output =
        """
        TOTAL  - Takes(s): 1.0, Count: 10, OPS: 10.0
        TOTAL  - Takes(s): 2.0, Count: 110, OPS: 55.0
        TOTAL  - Takes(s): 3.0, Count: 110, OPS: 36.7
        TOTAL  - Takes(s): 4.0, Count: 210, OPS: 52.5
        TOTAL  - Takes(s): 5.0, Count: 310, OPS: 62.0
        Run finished, takes 5.5s
        TOTAL  - Takes(s): 5.5, Count: 330, OPS: 60.0
        """;
    assertThat(SustainedYcsbBenchmark.slowSeconds(output)).isEqualTo(2);
    assertThat(GoYcsb.parse(output, 660)).isEqualTo(new Results.Sample(60, 2, 0));
  }

  @Test
  void ycsbScansThatEtcdAnsweredCountAsSuccesses() throws IOException {
    var output =
        """
        unexpected number of result for key a
        Run finished, takes 1m40s
        SCAN_ERROR - Takes(s): 100.0, Count: 3, OPS: 0.0
        TOTAL  - Takes(s): 100.0, Count: 199, OPS: 2.0
        """;
    assertThat(GoYcsb.parse(output, 1000)).isEqualTo(new Results.Sample(2, 5, 2));
  }
}
