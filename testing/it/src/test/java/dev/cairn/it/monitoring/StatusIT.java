package dev.cairn.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Prometheus;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.placement.FeedTotals;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests health checks, the HTTP API, metrics and keepalive pings.
final class StatusIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(3);

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path DEPLOY = Path.of("../..", "deploy");

  /// Matches a metric and its label selector in an expression.
  private static final Pattern METRIC =
      Pattern.compile("\\b(?:up\\b|(?:etcd|pd|tikv|cairn|jvm|process)_\\w+(?:\\{[^}]*})?)");

  /// What TiKV's and PD's stock rules and dashboards select, and a healthy cluster has.
  private static final String STOCK_QUERIES =
"""
tikv_store_size_bytes{type="available"} < ignoring (type) tikv_store_size_bytes{type="capacity"}
tikv_store_size_bytes{type="used"} > 0
tikv_engine_size_bytes{db="kv", type="default"} > 0
tikv_engine_block_cache_size_bytes{db="kv", cf="all"} > 0
tikv_engine_event_total{db="kv", cf="write", type="compaction"}
tikv_server_memory_quota_bytes > 0
tikv_critical_error_total{type="sst_corruption"} == 0
tikv_channel_full_total{type="normal"} == 0
tikv_server_report_failure_msg_total{type="unreachable", store_id!=""}
tikv_raftstore_leader_missing == 0
tikv_raftstore_log_lag_count > 0
tikv_raftstore_region_size_count > 0
tikv_raftstore_raft_process_duration_secs_count{type="ready"} > 0
tikv_raftstore_raft_process_duration_secs_count{type="tick"} > 0
tikv_scheduler_contex_total == 0
tikv_scheduler_command_duration_seconds_count{type="raw_put"} > 0
tikv_storage_command_total{type="raw_put"} > 0
tikv_grpc_msg_fail_total{type="kv_get"} == 0
tikv_coprocessor_request_wait_seconds_count{req="select", type="all"} > 0
tikv_coprocessor_request_error{reason="other"} > 0
tikv_gcworker_gc_tasks_vec{task="gc"}
tikv_pd_request_duration_seconds_count{type="store_heartbeat"} > 0
tikv_pd_heartbeat_message_total{type="send"} > 0
tikv_thread_cpu_seconds_total{name=~"raftstore_.*"} > 0
tikv_thread_cpu_seconds_total{name=~"apply_[0-9]+"} > 0
tikv_thread_cpu_seconds_total{name=~"grpc.*"} > 0
pd_cluster_status{type="store_unhealth_count"} == 0
pd_cluster_status{type="store_slow_count"}
pd_tso_events{type="save"} > 0
pd_tso_events{type="system_time_slow"}
pd_service_maxprocs > 0
pd_service_memory_quota_bytes > 0
service_member_role{service="PD"} == 1
etcd_disk_wal_fsync_duration_seconds_count > 0
""";

  /// Idle except for pings. They are opened first, so that other tests can shorten the wait.
  private static final List<ManagedChannel> PINGING = new ArrayList<>();

  private static long pingingSince;

  @BeforeAll
  static void openConnectionsThatOnlyPing() {
    for (Member member : CLUSTER.cluster().members()) {
      var channel =
          Grpc.newChannelBuilder(member.address(), InsecureChannelCredentials.create())
              .keepAliveTime(10, TimeUnit.SECONDS)
              .keepAliveTimeout(20, TimeUnit.SECONDS)
              .keepAliveWithoutCalls(true)
              .build();
      PINGING.add(channel);
      assertThat(health(channel)).isEqualTo(ServingStatus.SERVING);
    }
    pingingSince = System.nanoTime();
  }

  @AfterAll
  static void closeConnections() {
    PINGING.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void pdAnswersGrpcHealthAndHttpOnOnePort() {
    var cluster = CLUSTER.cluster();
    var pd = cluster.pd();
    var members =
        PDGrpc.newBlockingStub(cluster.channels().to(pd.address()))
            .getMembers(GetMembersRequest.getDefaultInstance());
    assertThat(members.getLeader().getMemberId()).isNotZero();
    assertThat(members.getLeader().getClientUrls(0)).isEqualTo("http://" + pd.address());
    assertThat(health(cluster.channels().to(pd.address()))).isEqualTo(ServingStatus.SERVING);

    assertThat(json(pd, "/pd/api/v1/members").get("members")).hasSize(1);
    assertThat(json(pd, "/pd/api/v1/health")).hasSize(1);
    var stores = json(pd, "/pd/api/v1/stores");
    assertThat(stores.get("count").asInt()).isEqualTo(3);
    for (JsonNode store : stores.get("stores")) {
      assertThat(store.get("store").get("state_name").asText()).isEqualTo("Up");
    }
    var regions = json(pd, "/pd/api/v1/regions");
    assertThat(regions.get("count").asInt()).isEqualTo(cluster.pdView().regions().size());
    assertThat(regions.get("regions").get(0).get("peers")).hasSize(3);
  }

  @Test
  void eachStoreIsHealthy() {
    for (Member store : CLUSTER.cluster().stores()) {
      assertThat(health(CLUSTER.cluster().channels().to(store.address())))
          .isEqualTo(ServingStatus.SERVING);
    }
  }

  @Test
  void eachStoreShowsStatusConfigurationAndMetrics() {
    for (Member store : CLUSTER.cluster().stores()) {
      assertThat(store.get("/status").status()).isEqualTo(200);
      var storage = json(store, "/config").get("storage");
      assertThat(storage.get("api-version").asInt()).isEqualTo(1);
      assertThat(storage.get("enable-ttl").asBoolean()).isFalse();
      var metrics = store.get("/metrics");
      assertThat(metrics.status()).isEqualTo(200);
      assertThat(metrics.body()).contains("# TYPE ");
      assertThat(store.get("/nothing/here").status()).isEqualTo(404);
    }
  }

  @Test
  void pdKnowsEachStoresStatusAddress() {
    var addresses = CLUSTER.cluster().stores().stream().map(Member::statusAddress).toList();
    assertThat(CLUSTER.cluster().pdView().stores())
        .extracting(kvproto.metapb.Store::getStatusAddress)
        .containsExactlyInAnyOrderElementsOf(addresses);
    assertThat(CLUSTER.cluster().pdView().stores())
        .allSatisfy(store -> assertThat(store.getVersion()).matches("\\d+\\.\\d+\\.\\d+.*"));
  }

  @Test
  void anEmptyKeyIsInSomeRegion() {
    assertThat(CLUSTER.cluster().pdView().region(ByteString.EMPTY).getRegion().getId()).isNotZero();
  }

  /// Dashboards and alerts fail silently when a metric is renamed, so a real Prometheus queries
  /// every metric that they use.
  @Test
  void everyDashboardAndAlertMetricExists() throws IOException {
    assumeTrue(
        ExternalProgram.isInstalled("prometheus"),
        "Prometheus is not installed: apt-get install prometheus");
    var dashboard = JSON.readTree(DEPLOY.resolve("grafana/cairn.json").toFile());
    try (var prometheus =
            new Prometheus(CLUSTER.cluster(), DEPLOY.resolve("prometheus/alerts.yml"));
        var client = CLUSTER.cluster().client()) {
      var queries = new ArrayList<String>();
      dashboard
          .findValuesAsText("expr")
          .forEach(expression -> queries.add(expression.replace("$__rate_interval", "1m")));
      assertThat(queries).hasSizeGreaterThan(10);
      for (JsonNode rule : prometheus.rules()) {
        METRIC
            .matcher(rule.get("query").asText())
            .results()
            .forEach(metric -> queries.add(metric.group()));
      }
      reportStandby();
      var key = org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8("metrics");
      for (String query : queries) {
        RealCluster.awaiting("a result for " + query)
            .until(() -> {
              client.raw().put(key, key);
              return !prometheus.query(query).isEmpty();
            });
      }
      assertMigrationGuideHolds(prometheus);
      RealCluster.awaiting("no alert fires in a healthy cluster")
          .untilAsserted(() -> {
            // With so few writes, a single slow one would set the 99th percentile.
            for (int i = 0; i < 100; i++) {
              client.raw().put(key, key);
            }
            assertThat(prometheus.rules())
                .isNotEmpty()
                .allSatisfy(rule -> {
                  assertThat(rule.get("health").asText()).isEqualTo("ok");
                  assertThat(rule.get("state").asText())
                      .as("%s", rule.get("name"))
                      .isEqualTo("inactive");
                });
          });
    }
  }

  /// [StockAlertsIT] also compares the guide with the stock files.
  private static void assertMigrationGuideHolds(Prometheus prometheus) throws IOException {
    var guide = MigrationGuide.read();
    var queries = new ArrayList<>(STOCK_QUERIES.lines().toList());
    queries.addAll(guide.replacingQueries());
    if (OS.LINUX.isCurrentOs()) {
      queries.add("tikv_thread_cpu_seconds_total{name=~'rocksdb.*'}");
    }
    RealCluster.awaiting("a result for each query")
        .untilAsserted(() -> {
          MonitoredTraffic.send(CLUSTER.cluster());
          queries.removeIf(query -> !prometheus.query(query).isEmpty());
          assertThat(queries).isEmpty();
        });
    assertThat(guide.missingMetrics())
        .isNotEmpty()
        .allSatisfy(name ->
            assertThat(prometheus.query("{__name__=~'" + name + "(_bucket)?'}"))
                .as(name)
                .isEmpty());
    assertThat(guide.replacingRules())
        .isNotEmpty()
        .isSubsetOf(prometheus.rules().findValuesAsText("name"));
  }

  /// The standby's metric exists only while a replication holds back GC. This one is ahead of the
  /// clock, so that it does not begin to lag during the test.
  private static void reportStandby() {
    var pd = CLUSTER.cluster().pdView();
    var _ =
        pd.stub()
            .updateServiceGCSafePoint(
                UpdateServiceGCSafePointRequest.newBuilder()
                    .setHeader(pd.header())
                    .setServiceId(ByteString.copyFromUtf8(FeedTotals.REPLICATION_PREFIX + "7"))
                    .setTTL(3_600)
                    .setSafePoint(Timestamps.ofMillis(System.currentTimeMillis() + 3_600_000))
                    .build());
  }

  /// A server that forbids these pings sends GOAWAY after the third and closes the connection.
  @Test
  void connectionsThatPingEveryTenSecondsWithoutCallsAreKept() {
    var enough = Duration.ofSeconds(45);
    RealCluster.awaiting("four pings on each connection")
        .failFast(
            "a connection was closed",
            () ->
                !PINGING.stream()
                    .allMatch(channel -> channel.getState(false) == ConnectivityState.READY))
        .until(() -> System.nanoTime() - pingingSince > enough.toNanos());
    for (ManagedChannel channel : PINGING) {
      assertThat(health(channel)).isEqualTo(ServingStatus.SERVING);
    }
  }

  private static ServingStatus health(ManagedChannel channel) {
    return HealthGrpc.newBlockingStub(channel)
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .check(HealthCheckRequest.getDefaultInstance())
        .getStatus();
  }

  private static JsonNode json(Member member, String path) {
    var response = member.get(path);
    assertThat(response.status())
        .as("%s of %s: %s", path, member.name(), response.body())
        .isEqualTo(200);
    return response.json();
  }
}
