package dev.cairn.tools.bench;

import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Times the API calls that each page of PD's dashboard makes when it opens. The pages take turns,
/// so that PD's short-lived caches have expired when a page is loaded again. Not thread-safe.
public final class DashboardBenchmark implements AutoCloseable {
  private static final String HISTORY_GAUGE = "cairn_pd_history_bytes ";

  private final List<Page> pages =
      List.of(
          new Page("overview", "overview", "series?minutes=15"),
          new Page("topology", "overview", "topology"),
          new Page("regions", "overview", "regions?filter=all&limit=50"),
          new Page("keys", "overview", "heatmap?minutes=15"),
          new Page("events", "overview", "events?minutes=15", "series?minutes=15"),
          new Page("backup", "overview", "backup"));
  private final List<HostPort> members;
  private final JsonHttpClient http;
  private int loads;

  public DashboardBenchmark(ClusterAddress cluster) {
    members = cluster.pd().stream().map(address -> HostPort.parse(address, "--pd")).toList();
    http = new JsonHttpClient(cluster.timeout(), cluster.tls());
  }

  /// Makes the calls of the next page, one after another. A failed call counts as an error.
  public void loadNextPage() {
    var page = pages.get(loads++ % pages.size());
    long startNanos = System.nanoTime();
    for (var call : page.calls) {
      var path = "/dashboard/api/" + call;
      if (members.stream().noneMatch(member -> http.get(member, path).isPresent())) {
        page.errors++;
        return;
      }
    }
    page.millis.add((System.nanoTime() - startNanos) / 1e6);
  }

  /// The times so far, and the current size of the history.
  public DashboardReport report() {
    return new DashboardReport(
        pages.stream()
            .map(page -> new DashboardReport.PageTimes(page.name, page.millis, page.errors))
            .toList(),
        historyBytes());
  }

  /// The largest history of any member that responds.
  private OptionalLong historyBytes() {
    return members.stream()
        .flatMap(member -> http.get(member, "/metrics").stream())
        .flatMap(String::lines)
        .filter(line -> line.startsWith(HISTORY_GAUGE))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(HISTORY_GAUGE.length())))
        .max();
  }

  @Override
  public void close() {
    http.close();
  }

  private static final class Page {
    final String name;
    final List<String> calls;
    final List<Double> millis = new ArrayList<>();
    int errors;

    Page(String name, String... calls) {
      this.name = name;
      this.calls = List.of(calls);
    }
  }
}
