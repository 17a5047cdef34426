package dev.cairn.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.tools.bench.ClusterAddress;
import dev.cairn.tools.bench.DashboardBenchmark;
import dev.cairn.tools.bench.FakeTopology;
import dev.cairn.tools.bench.PdWorkload;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that the routes and the gauge behind `cairn bench pd --dashboard` exist.
final class DashboardBenchmarkIT {
  @Test
  void itLoadsEveryPageAndReadsTheSizeOfTheHistory() {
    try (var cluster = RealCluster.withStores(0).start()) {
      var address =
          new ClusterAddress(List.of(cluster.pdAddresses()), RealCluster.DEADLINE, Tls.NONE);
      try (var load = new PdWorkload(address, new FakeTopology(1000, 5))) {
        load.bootstrap();
        var benchmark = new DashboardBenchmark(address);
        benchmark.report().pages().forEach(_ -> benchmark.loadNextPage());

        var report = benchmark.report();
        assertThat(report.pages())
            .hasSize(6)
            .allSatisfy(page -> assertThat(page.millis()).as(page.name()).hasSize(1));
        assertThat(report.historyBytes()).isPresent();
      }
    }
  }
}
