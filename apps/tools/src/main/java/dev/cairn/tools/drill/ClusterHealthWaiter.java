package dev.cairn.tools.drill;

import dev.cairn.base.env.Interrupts;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.check.RegionCheck;
import dev.cairn.tools.io.PdHttpClient;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;

/// Waits for health conditions of a drill's own cluster. Not thread-safe.
final class ClusterHealthWaiter {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration CALL_MAX = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final int REPLICAS = 3;
  private static final String HIBERNATED =
      "tikv_raftstore_hibernated_peer_state{state=\"hibernated\"} ";

  private final ServerProcessGroup fleet;
  private final ClusterConnection cluster;
  private final JsonHttpClient http;

  ClusterHealthWaiter(ServerProcessGroup fleet, ClusterConnection cluster, JsonHttpClient http) {
    this.fleet = fleet;
    this.cluster = cluster;
    this.http = http;
  }

  /// The HTTP API of the cluster's PD.
  PdHttpClient pd() {
    return new PdHttpClient(fleet.pdAddresses(), http);
  }

  /// Waits until every server is serving and every Region has all its replicas caught up. With
  /// `data`, also compares their checksums.
  void awaitHealthy(boolean data) {
    awaitPds();
    fleet.stores().forEach(store -> await(store + " is serving", () -> serves(store)));
    long startNanos = System.nanoTime();
    while (true) {
      var found = new RegionCheck(cluster, _ -> {}, CALL_MAX.multipliedBy(10), null).run(data);
      if (found.isConsistent()) {
        return;
      }
      if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "the cluster did not recover: " + String.join("; ", found.lines()));
      }
    }
  }

  /// Waits only until all servers report ready, as any rolling restart tool could.
  void awaitReady() {
    var addresses = new ArrayList<>(fleet.statusAddresses());
    fleet.pds().forEach(pd -> addresses.add(pd.address()));
    addresses.forEach(address -> await(address + " is ready", () -> isReady(address)));
  }

  private boolean isReady(String address) {
    return http.get(HostPort.parse(address, "a server's address"), "/ready?level=full").isPresent();
  }

  /// Waits until every PD member knows the leader.
  void awaitPds() {
    fleet.pds().forEach(pd -> await(pd + " knows the PD leader", () -> knowsLeader(pd)));
  }

  /// Waits until this many Regions hibernate on all stores.
  void awaitHibernation(int regions) {
    await(
        regions + " Regions hibernate",
        () ->
            fleet.statusAddresses().stream().mapToInt(this::hibernatedPeers).sum()
                >= REPLICAS * regions);
  }

  private int hibernatedPeers(String statusAddress) {
    return metric(statusAddress, HIBERNATED);
  }

  /// The value of one sample of a store's metrics, given with its labels.
  int metric(String statusAddress, String sample) {
    return metrics(statusAddress)
        .lines()
        .filter(line -> line.startsWith(sample))
        .mapToInt(line -> (int) Double.parseDouble(line.substring(sample.length())))
        .sum();
  }

  /// A store's metrics in Prometheus's text format.
  String metrics(String statusAddress) {
    var uri = http.uri(HostPort.parse(statusAddress, "a status address"), "/metrics");
    try {
      var response = http.send("GET", uri, null);
      if (response.statusCode() != 200) {
        throw new IOException("status " + response.statusCode());
      }
      return response.body();
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, statusAddress + " did not return metrics: " + failed, failed);
    }
  }

  private boolean knowsLeader(ServerProcess pd) {
    return PDGrpc.newBlockingStub(cluster.channels().channel(pd.address()))
        .withDeadlineAfter(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .getMembers(GetMembersRequest.getDefaultInstance())
        .hasLeader();
  }

  private boolean serves(ServerProcess store) {
    return HealthGrpc.newBlockingStub(cluster.channels().channel(store.address()))
            .withDeadlineAfter(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .check(HealthCheckRequest.getDefaultInstance())
            .getStatus()
        == ServingStatus.SERVING;
  }

  private void await(String what, BooleanSupplier condition) {
    boolean met =
        await(
            TIMEOUT,
            () -> {
              fleet.checkAlive();
              try {
                return condition.getAsBoolean();
              } catch (StatusRuntimeException _) {
                fleet.addresses().forEach(cluster.channels()::retryNow);
                return false;
              }
            });
    if (!met) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "timed out after %d s waiting until %s".formatted(TIMEOUT.toSeconds(), what));
    }
  }

  /// Polls `condition` and returns whether it was met in time.
  static boolean await(Duration limit, BooleanSupplier condition) {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNanos > limit.toNanos()) {
        return false;
      }
      pause();
    }
    return true;
  }

  /// Sleeps for one poll interval.
  static void pause() {
    Interrupts.sleep(POLL_INTERVAL, "interrupted");
  }
}
