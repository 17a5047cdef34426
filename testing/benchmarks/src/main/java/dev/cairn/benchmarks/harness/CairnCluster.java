package dev.cairn.benchmarks.harness;

import static dev.cairn.benchmarks.harness.Commands.cairn;
import static dev.cairn.benchmarks.harness.Commands.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.net.json.Json;
import dev.cairn.net.pdapi.MembersResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.RegionResponse;
import dev.cairn.net.pdapi.StoreResponse;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The cluster under test, on free loopback ports. It ends with its [Workspace]. Each method that
/// starts servers returns once they answer `/ready`.
public final class CairnCluster {
  private static final int REPLICAS = 3;
  private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(15);

  private final Workspace workspace;
  private final String launcher;
  private final List<Endpoint> pdEndpoints = new ArrayList<>();
  private final List<Endpoint> statusEndpoints = new ArrayList<>();
  private final List<Program> pdMembers = new ArrayList<>();
  private final List<Store> stores = new ArrayList<>();
  private @Nullable Links links;

  /// A store that has its own process.
  public record Store(Program process, Endpoint address, Endpoint status) {
    public void awaitReady() {
      process.awaitReady(() -> status.answers("/ready"));
    }
  }

  /// A cluster without servers yet, which the `cairn` script `launcher` will run.
  public CairnCluster(Workspace workspace, String launcher) {
    this.workspace = workspace;
    this.launcher = launcher;
  }

  public CairnCluster(Workspace workspace) {
    this(workspace, Commands.LAUNCHER);
  }

  /// Starts one PD and three stores, and waits until the first Region has three replicas.
  public static CairnCluster start(Workspace workspace, String pdFlags, String storeFlags)
      throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace);
    cluster.startPd(1, pdFlags);
    cluster.startStores(REPLICAS, storeFlags, Map.of());
    cluster.awaitSettled();
    return cluster;
  }

  /// Like [#start], through `cairn playground`. Its servers are not in [#stores] and [#pdMembers].
  public static CairnCluster playground(Workspace workspace, String flags)
      throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace);
    var pd = Endpoint.free();
    int statusPort = FreePorts.nextRange(REPLICAS);
    var arguments =
        "playground --data-dir data --pd-port %d --store-port %d --status-port %d %s"
            .formatted(pd.port(), FreePorts.nextRange(REPLICAS), statusPort, flags);
    var playground = cluster.startServer("playground", arguments, Map.of());
    cluster.pdEndpoints.add(pd);
    for (int i = 0; i < REPLICAS; i++) {
      var status = new Endpoint(statusPort + i);
      cluster.statusEndpoints.add(status);
      playground.awaitReady(() -> status.answers("/ready"));
    }
    cluster.awaitSettled();
    return cluster;
  }

  /// Makes clients and stores reach the servers that start later through `delayed`.
  public void use(Links delayed) {
    links = delayed;
  }

  /// Starts `pd1` and so on, with their data in `data/NAME`.
  public void startPd(int count, String flags) {
    pdEndpoints.addAll(Endpoint.free(count));
    var peers = Endpoint.free(count);
    var initial =
        IntStream.range(0, count)
            .mapToObj(i -> "pd" + (i + 1) + "=http://" + peers.get(i))
            .toList();
    for (int i = 0; i < count; i++) {
      var name = "pd" + (i + 1);
      var arguments =
          "pd --data-dir data/%s --client-urls http://%s %s"
              .formatted(name, pdEndpoints.get(i), flags);
      if (links != null) {
        arguments += " --advertise-client-urls http://" + links.inFrontOf(pdEndpoints.get(i));
      }
      if (count > 1) {
        arguments +=
            " --name %s --peer-urls http://%s --initial-cluster %s"
                .formatted(name, peers.get(i), String.join(",", initial));
      }
      pdMembers.add(startServer(name, arguments, Map.of()));
    }
    for (int i = 0; i < count; i++) {
      var endpoint = pdEndpoints.get(i);
      pdMembers
          .get(i)
          .awaitReady(() -> endpoint.answers("/ready") && endpoint.answers("/pd/api/v1/leader"));
    }
  }

  /// Starts `store1` and so on, with their data in `data/NAME`.
  public void startStores(int count, String flags, Map<String, String> environment) {
    int last = stores.size() + count;
    for (int i = stores.size() + 1; i <= last; i++) {
      var address = Endpoint.free();
      var status = Endpoint.free();
      var arguments =
          "store --data-dir data/store%d --pd %s --addr %s --status-addr %s %s"
              .formatted(i, pd(), address, status, flags);
      if (links != null) {
        arguments += " --advertise-addr " + links.inFrontOf(address);
      }
      stores.add(new Store(startServer("store" + i, arguments, environment), address, status));
      statusEndpoints.add(status);
    }
    stores.forEach(Store::awaitReady);
  }

  private Program startServer(String name, String arguments, Map<String, String> environment) {
    var all = new HashMap<>(environment);
    // A killed server leaves its unpacked native libraries in the temporary directory.
    var options = "-Djava.io.tmpdir=. " + System.getenv().getOrDefault("CAIRN_JAVA_OPTS", "");
    all.merge("CAIRN_JAVA_OPTS", options, (own, common) -> common + " " + own);
    return workspace.startServer(name, command(launcher, arguments), all);
  }

  /// The value for `--pd`.
  public String pd() {
    return Endpoint.join(pdEndpoints);
  }

  public List<Program> pdMembers() {
    return List.copyOf(pdMembers);
  }

  public List<Store> stores() {
    return List.copyOf(stores);
  }

  /// The status ports of the stores.
  public List<Endpoint> statusEndpoints() {
    return List.copyOf(statusEndpoints);
  }

  /// The peak resident memory of each store.
  public List<Long> peakResidentMib() throws IOException {
    var peaks = new ArrayList<Long>();
    for (var store : stores) {
      peaks.add(store.process().peakResidentMib());
    }
    return peaks;
  }

  /// Runs a `cairn` command against the cluster and returns its output.
  public String run(String arguments) throws IOException {
    return workspace.finish(runInBackground(arguments));
  }

  public Program runInBackground(String arguments) {
    return workspace.start(cairn(arguments + " --pd " + pd()));
  }

  /// A GET from PD's HTTP API.
  public JsonNode query(String path) throws IOException {
    return Json.MAPPER.readTree(pdEndpoints.getFirst().get("/pd/api/v1/" + path));
  }

  public <T> T query(String path, Class<T> type) throws IOException {
    return PdJson.read(path, query(path), type);
  }

  public List<RegionResponse> regions() throws IOException {
    return query("regions", RegionResponse.Listing.class).regions();
  }

  /// What PD knows about the store.
  public StoreResponse registration(Store store) throws IOException {
    return query("stores", StoreResponse.Listing.class).stores().stream()
        .filter(entry -> entry.store().address().equals(store.address().toString()))
        .findFirst()
        .orElseThrow();
  }

  public Program pdLeader() throws IOException {
    var name = query("leader", MembersResponse.Member.class).name();
    return pdMembers().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /// Asks PD to move a Region's leader. PD may refuse, for example while it has another operator.
  public void requestLeaderTransfer(long region, long store) throws IOException {
    var operator =
        Json.MAPPER
            .createObjectNode()
            .put("name", "transfer-leader")
            .put("region_id", region)
            .put("to_store_id", store);
    var _ = pdEndpoints.getFirst().accepts("/pd/api/v1/operators", operator);
  }

  /// Waits until every server is ready for the next step of a rolling restart.
  public void awaitFullyReady() {
    var path = "/ready?level=full";
    for (int i = 0; i < pdMembers.size(); i++) {
      var endpoint = pdEndpoints.get(i);
      pdMembers.get(i).awaitReady(() -> endpoint.answers(path));
    }
    stores.forEach(store -> store.process().awaitReady(() -> store.status().answers(path)));
  }

  public int regionCount() throws IOException {
    return query("regions/count", RegionResponse.Count.class).count();
  }

  /// Repeats `cairn ctl region --check` until it passes, and returns its last line.
  public String awaitConsistent() throws IOException {
    long start = System.nanoTime();
    while (true) {
      var check = runInBackground("ctl region --check --no-data --timeout 30");
      if (workspace.await(check, new Usage()) == 0) {
        return check.logTail(1);
      }
      if (System.nanoTime() - start > CHECK_TIMEOUT.toNanos()) {
        throw check.failureWithLog("still finds inconsistent Regions");
      }
    }
  }

  /// Waits until every Region has a leader and three voters, and PD runs no operator.
  public void awaitSettled() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + SETTLE_TIMEOUT.toNanos();
    while (!isSettled()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the Regions did not settle; PD's operators: " + query("operators"));
      }
      workspace.checkServers();
      Thread.sleep(200);
    }
  }

  private boolean isSettled() throws IOException {
    var regions = regions();
    return !regions.isEmpty()
        && regions.stream().allMatch(CairnCluster::isReplicated)
        && query("operators").isEmpty();
  }

  private static boolean isReplicated(RegionResponse region) {
    return region.leader().storeId() != 0
        && region.pendingPeers().isEmpty()
        && voters(region) == REPLICAS;
  }

  public static long voters(RegionResponse region) {
    return region.peers().stream().filter(peer -> peer.roleName().equals("Voter")).count();
  }
}
