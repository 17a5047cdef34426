package dev.cairn.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Prometheus;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs TiKV's and PD's unmodified alert rules in Prometheus, set up as the migration guide says.
/// They are not in this repository: the property names a directory with `tikv.rules.yml` and
/// `pd.rules.yml`.
@Tag("soak")
@EnabledIfSystemProperty(named = StockAlertsIT.RULES_PROPERTY, matches = ".+")
final class StockAlertsIT {
  static final String RULES_PROPERTY = "cairn.stockRules";

  /// With a capacity, so that the free space does not depend on the size of this machine's disk.
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(
          RealCluster.withStores(3).pds(3).storeFlags("--capacity", "2GiB").inProcess());

  private static final Pattern STOCK_RULE = Pattern.compile("(TiKV|TiDB|PD|pd)_.*");

  /// A metric of a store or PD, with its label selector. TiDB exports `pd_client_*`.
  private static final Pattern SELECTOR =
      Pattern.compile("\\b(?!pd_client_)(?:tikv|pd|etcd|service|process)_\\w+(?:\\{[^}]*})?");

  /// It has all its series, but they cannot differ in the way that it looks for.
  private static final String LEASE_RULE = "PD_leader_lease_drop_without_failover";

  /// All servers share this process and a machine that may be busy.
  private static final Set<String> LOAD_RULES = Set.of("TiKV_cpu_quota", "PD_cpu_quota");

  @Test
  void theGuideListsTheSilentRulesAndTheOthersFollowTheCluster() throws IOException {
    var cluster = CLUSTER.cluster();
    var full = cluster.newStore("full", "--capacity", "1KiB");
    try (var prometheus = new Prometheus(config(cluster, full));
        var fullProcess = full.process()) {
      var listed = MigrationGuide.read().silentRules();
      RealCluster.awaiting("only the listed rules lack a series")
          .untilAsserted(() -> {
            MonitoredTraffic.send(cluster);
            assertThat(silentRules(prometheus)).containsExactlyInAnyOrderElementsOf(listed);
          });
      RealCluster.awaiting("Prometheus has seen the PD leader at work")
          .until(() -> !prometheus.query("changes(pd_tso_events{type='save'}[1m]) > 1").isEmpty());
      RealCluster.awaiting("no stock alert is pending in a healthy cluster")
          .untilAsserted(() -> {
            MonitoredTraffic.send(cluster);
            assertThat(prometheus.rules())
                .allSatisfy(
                    rule -> assertThat(rule.get("health").asText()).as("%s", rule).isEqualTo("ok"));
            assertThat(alerts(prometheus, "ALERTS"))
                .filteredOn(STOCK_RULE.asMatchPredicate())
                .isSubsetOf(LOAD_RULES);
          });

      fullProcess.runInProcess();
      fullProcess.start();
      shortenDownTime(cluster);
      transferPdLeader(cluster);
      cluster.stores().getFirst().process().kill();

      RealCluster.awaiting("the alerts fire")
          .untilAsserted(() ->
              assertThat(alerts(prometheus, "ALERTS{alertstate='firing'}"))
                  .contains(
                      "PD_cluster_down_store_nums",
                      "TiKV_low_space",
                      "PD_cluster_low_space",
                      "PD_leader_change",
                      "StoreSilent"));
      assertThat(
              prometheus.query("ALERTS{alertname='TiKV_low_space'}").findValuesAsText("instance"))
          .containsExactly(full.statusAddress());
      assertThat(prometheus.query("tikv_server_report_failure_msg_total > 0")).isNotEmpty();
      assertThat(alerts(prometheus, "ALERTS")).doesNotContain(LEASE_RULE, "PD_system_time_slow");
    }
  }

  private static void shortenDownTime(RealCluster cluster) {
    var changed =
        cluster.pdLeader().post("/pd/api/v1/config", "{\"max-store-down-time\": \"25s\"}");
    assertThat(changed.status()).as(changed.body()).isEqualTo(200);
  }

  private static void transferPdLeader(RealCluster cluster) {
    var leader = cluster.pdLeader();
    var next = cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
    RealCluster.awaiting("another PD leads")
        .until(() -> {
          var _ = leader.post("/pd/api/v1/leader/transfer/" + next.name(), "");
          return !cluster.pdLeader().equals(leader);
        });
  }

  private static List<String> silentRules(Prometheus prometheus) {
    var silent = new ArrayList<>(List.of(LEASE_RULE));
    for (var rule : prometheus.rules()) {
      var name = rule.get("name").asText();
      var selectors =
          SELECTOR.matcher(rule.get("query").asText()).results().map(MatchResult::group);
      if (STOCK_RULE.matcher(name).matches()
          && selectors.anyMatch(selector -> prometheus.query(selector).isEmpty())) {
        silent.add(name);
      }
    }
    return silent;
  }

  private static List<String> alerts(Prometheus prometheus, String selector) {
    return prometheus.query(selector).findValuesAsText("alertname");
  }

  private static String config(RealCluster cluster, Member extraStore) throws IOException {
    var stock = Path.of(System.getProperty(RULES_PROPERTY)).toAbsolutePath();
    var own =
        Files.readString(Path.of("../../deploy/prometheus/alerts.yml"))
            .replace("\"cairn.*\"", "\"tikv|pd\"");
    return
"""
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [%s, %s, %s]
scrape_configs:
  - {job_name: pd, static_configs: [{targets: [%s]}]}
  - {job_name: tikv, static_configs: [{targets: [%s, %s]}]}
"""
        .formatted(
            stock.resolve("tikv.rules.yml"),
            stock.resolve("pd.rules.yml"),
            Files.writeString(cluster.home().resolve("cairn.rules.yml"), own),
            Prometheus.targets(cluster.pds()),
            Prometheus.targets(cluster.stores()),
            extraStore.statusAddress());
  }
}
