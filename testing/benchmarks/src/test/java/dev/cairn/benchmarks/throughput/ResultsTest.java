package dev.cairn.benchmarks.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ResultsTest {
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
  void ycsbScansThatEtcdAnsweredCountAsSuccesses() throws IOException {
    var output =
        """
        unexpected number of result for key a
        Run finished, takes 1m40s
        SCAN_ERROR - Takes(s): 100.0, Count: 3, OPS: 0.0
        TOTAL  - Takes(s): 100.0, Count: 199, OPS: 2.0
        """;
    assertThat(YcsbBenchmark.parse(output, 1000)).isEqualTo(new Results.Sample(2, 5, 2));
  }
}
