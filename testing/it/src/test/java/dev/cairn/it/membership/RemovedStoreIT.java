package dev.cairn.it.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.load.PrivateKeysLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import kvproto.metapb.StoreState;
import kvproto.pdpb.GetStoreRequest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Removes and purges a store under load. The other stores must stop connecting to it and stop
/// logging about it.
final class RemovedStoreIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(4).behindProxies().inProcess(RealCluster::pds));

  /// How long connections and log lines must stay absent; `-Dit.quiet=300` for five minutes.
  private static final Duration QUIET = Duration.ofSeconds(Long.getLong("it.quiet", 30));

  /// A store trusts an address for this long. If it has just looked one up, as for a store that was
  /// added a moment ago, it redials that address several times before it asks PD.
  private static final Duration ADDRESS_CACHE_TTL = Duration.ofSeconds(5);

  private static final int RESIDUAL_EVENTS_MAX = 8;

  @BeforeAll
  static void everyStoreHasRegions() {
    var keys =
        List.of(
            "own/0/", "own/0/01", "own/0/02", "own/1/", "own/1/01", "own/1/02", "own/2/", "own/3/");
    CLUSTER.cluster().splitAndScatter(keys);
  }

  @Test
  void aStoreThatWasEmptiedIsForgotten(TestReporter reporter) {
    removeAndVerify(false, reporter);
  }

  @Test
  void aStoreThatDiedAndWasDeletedByForceIsForgotten(TestReporter reporter) {
    removeAndVerify(true, reporter);
  }

  private static void removeAndVerify(boolean dies, TestReporter reporter) {
    var cluster = CLUSTER.cluster();
    var leaving = last(cluster);
    long id = cluster.storeId(leaving);
    // Not the official client: it would keep calling the removed store from this process.
    try (var load = load(cluster, leaving)) {
      load.start();
      if (dies) {
        leaving.process().kill();
        assertThat(Ctl.run(cluster, "store", "delete", "" + id, "--force").code()).isZero();
      } else {
        assertThat(Ctl.run(cluster, "store", "delete", "" + id).output())
            .contains("is going offline");
      }
      RealCluster.awaiting("store " + id + " is a tombstone")
          .until(() -> stateOf(cluster, id) == StoreState.Tombstone);
      if (!dies) {
        Uninterruptibles.sleepUninterruptibly(ADDRESS_CACHE_TTL);
        leaving.process().stop(RealCluster.DEADLINE);
      }
      assertThat(load.isAlive()).as("the load is still running").isTrue();
    }
    // This process must stop connecting to it too.
    cluster.channels().forget(leaving.address());
    var monitor = new ActivityMonitor(cluster, leaving, id);
    assertThat(Ctl.run(cluster, "store", "remove-tombstone").output()).contains("successfully");
    try (var client = cluster.client();
        var user = new PrivateKeysLoad(client.raw(), IntStream.of(dies ? 0 : 1))) {
      RealCluster.awaiting("no connections or log lines for store " + id + " for " + QUIET)
          .pollInterval(Duration.ofSeconds(1))
          .during(QUIET)
          .atMost(QUIET.plusMinutes(1))
          .until(monitor::isQuiet);
      user.check();
      assertThat(user.progress().of(PrivateKeysLoad.CALLS)).isPositive();
    }
    reporter.publishEntry("since the purge", monitor.toString());
    assertThat(monitor.connections()).as("connections").isLessThanOrEqualTo(RESIDUAL_EVENTS_MAX);
    assertThat(monitor.lines()).as("log lines").hasSizeLessThanOrEqualTo(RESIDUAL_EVENTS_MAX);
    replaceStore(cluster, leaving);
  }

  private static CairnProcess load(RealCluster cluster, Member leaving) {
    var arguments =
        List.of(
            "bench",
            "raw",
            "--callers",
            "2",
            "--connections",
            "1",
            "--rate",
            "20",
            "--duration",
            "10m");
    var line = new ArrayList<>(arguments);
    line.addAll(List.of("--pd", cluster.pd().address()));
    var name = "load-until-" + leaving.name() + "-left-" + System.nanoTime();
    return new CairnProcess(name, cluster.home().resolve(name + ".log"), line);
  }

  /// Starts a new store at the same address, with an empty disk.
  private static void replaceStore(RealCluster cluster, Member gone) {
    gone.wipe();
    gone.process().start();
    cluster.awaitReplicated();
  }

  private static Member last(RealCluster cluster) {
    return cluster.stores().stream().reduce((_, later) -> later).orElseThrow();
  }

  private static StoreState stateOf(RealCluster cluster, long store) {
    var view = cluster.pdView();
    var request = GetStoreRequest.newBuilder().setHeader(view.header()).setStoreId(store).build();
    return view.stub().getStore(request).getStore().getState();
  }

  /// Counts new connections to a removed store and new log lines that mention it.
  private static final class ActivityMonitor {
    private final RealCluster cluster;
    private final Member gone;
    private final Pattern mention;
    private final int connectionsBefore;
    private final int linesBefore;
    private String last = "";

    ActivityMonitor(RealCluster cluster, Member gone, long id) {
      this.cluster = cluster;
      this.gone = gone;
      this.mention = Pattern.compile("store=" + id + "\\b|" + Pattern.quote(gone.address()));
      this.connectionsBefore = cluster.proxy(gone).acceptedConnections();
      this.linesBefore = mentions().size();
    }

    int connections() {
      return cluster.proxy(gone).acceptedConnections() - connectionsBefore;
    }

    List<String> lines() {
      return mentions().stream().skip(linesBefore).toList();
    }

    private List<String> mentions() {
      return cluster.stores().stream()
          .filter(store -> !store.equals(gone) && store.process().isAlive())
          .flatMap(store -> store.process().output().lines())
          .filter(line -> mention.matcher(line).find())
          .toList();
    }

    /// Whether nothing has changed since the previous call.
    boolean isQuiet() {
      var now = toString();
      boolean quiet = now.equals(last);
      last = now;
      return quiet;
    }

    @Override
    public String toString() {
      return connections() + " connections, " + lines().size() + " lines: " + lines();
    }
  }
}
