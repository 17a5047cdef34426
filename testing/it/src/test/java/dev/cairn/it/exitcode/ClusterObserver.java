package dev.cairn.it.exitcode;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.client.CairnClient;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFences;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.metapb.Store;
import kvproto.pdpb.StoreStats;
import kvproto.pdpb.UpdateServiceGCSafePointRequest;

/// A cluster of one PD and three stores with some data and a standby, and the means to look at it
/// without a command. The stores are numbered from 0, which leads the only Region.
final class ClusterObserver implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String API = "/pd/api/v1";
  private static final ByteString RESTORE_TASK = ByteString.copyFromUtf8("/cairn/restore/task");

  private final RealCluster cluster =
      RealCluster.withStores(3).pds(1).stableLeaders().inProcess().start();
  private final RealCluster standby = RealCluster.withStores(1).inProcess().start();
  private final Http http = new Http(null, TIMEOUT, TIMEOUT);
  private final List<Member> stores = new ArrayList<>();
  private final Map<String, String> variables = new HashMap<>();
  private final CairnClient client;
  private final ClusterConnection connection;
  private final RunningCommand replicator;

  /// `inputs` is the directory of [InputFiles].
  ClusterObserver(Path inputs) {
    client = cluster.cairnClient().timeout(TIMEOUT).connect();
    connection = cluster.caller().connect(TIMEOUT);
    client.raw().batchPut(Map.of("r/old", "raw-value", "r/delete", "v", "r/range/1", "v"));
    client.txn().execute(txn -> txn.put("t/delete", "v"));
    variables.put("$BEFORE", Long.toString(client.txn().timestamp()));
    client.txn().execute(txn -> txn.put("t/old", "txn-value"));
    variables.put("$AFTER", Long.toString(client.txn().timestamp()));
    variables.put("$PAST", variable("$AFTER"));
    client.txn().execute(txn -> List.of("v/all/1", "v/undo/1").forEach(key -> txn.put(key, "v")));
    stores.addAll(cluster.stores());
    Collections.swap(stores, 0, stores.indexOf(cluster.awaitLeader(ByteString.EMPTY)));
    variables.put("$STORE0", storeId(0));
    variables.put("$STORE1", storeId(1));
    variables.put(
        "$REGION", Long.toString(cluster.pdView().region(ByteString.EMPTY).getRegion().getId()));
    variables.put("$LEVEL", pd("/format-level").at("/members/0/supported").asText());
    awaiting("the highest format level")
        .until(() -> pdHas("/format-level", "/active", variable("$LEVEL")));
    variables.put("$IN", inputs.toString());
    variables.put("$OUT", cluster.home().toString());
    replicator = new RunningCommand(target().arguments("replicate", TIMEOUT.toSeconds()));
    var status = target().arguments("replicate --status", TIMEOUT.toSeconds());
    awaiting("the standby is consistent").until(() -> Command.cairn(status).code() == 0);
  }

  Target target() {
    return new Target(
        cluster.pd().address(), standby.pdAddresses(), Map.copyOf(variables), List.of());
  }

  String variable(String name) {
    return variables.get(name);
  }

  // Faults

  /// Waits until PD's verdict is `healthy`, or until it no longer is.
  void awaitHealthy(boolean healthy) {
    awaiting("PD's verdict follows the stores")
        .until(() ->
            pd("/dashboard/api/overview").path("verdict").asText().equals("healthy") == healthy);
  }

  /// Kills stores, and waits until PD has noticed.
  void killStores(int... numbers) {
    awaitHealthy(true);
    for (int number : numbers) {
      stores.get(number).process().kill();
    }
    awaitHealthy(false);
  }

  // Observations

  /// PD's response to a GET; the path is relative to `/pd/api/v1` unless it names another API.
  JsonNode pd(String path) {
    return awaiting("PD answers " + path)
        .until(
            () -> send("GET", path, ""),
            response -> response.status() != 0 && response.status() != 503)
        .json();
  }

  /// Whether a value in PD's response to a GET, given by its JSON pointer, has this text.
  boolean pdHas(String path, String pointer, String text) {
    return pd(path).at(pointer).asText().equals(text);
  }

  /// Whether PD's response to a GET contains this text anywhere.
  boolean pdMentions(String path, String text) {
    return pd(path).toString().contains(text);
  }

  boolean allStores(Predicate<Member> condition) {
    return stores.stream().allMatch(store -> store.process().isAlive() && condition.test(store));
  }

  boolean allStoresAreUp() {
    return allStores(_ -> true);
  }

  boolean hasQuorum() {
    return stores.stream().filter(store -> store.process().isAlive()).count() > 1;
  }

  Member store(int number) {
    return stores.get(number);
  }

  private String storeId(int number) {
    return Long.toString(cluster.storeId(store(number)));
  }

  /// Asks the store itself whether it leads the first Region.
  boolean leads(int number) {
    return store(number).process().isAlive()
        && cluster.replica(store(number), ByteString.EMPTY).isLeader();
  }

  CairnClient client() {
    return client;
  }

  /// The value of a raw key; empty if it has none.
  String raw(String key) {
    return client.raw().get(key).orElse("");
  }

  /// The value of a transactional key; empty if it has none.
  String txn(String key) {
    return client.txn().snapshot().get(key).orElse("");
  }

  boolean standbyHasTheData() {
    try (var other = standby.cairnClient().connect()) {
      return other.txn().snapshot().get("t/old").orElse("").equals("txn-value");
    }
  }

  /// Lets the later rows write. Returns false if the cluster had no such fence.
  boolean removeCutOverFence() {
    var fences = new WriteFences(connection);
    var fence = fences.find(WriteFence.WHOLE_CLUSTER);
    fence.ifPresent(fences::remove);
    fences.awaitEnforced(TIMEOUT, deadStores());
    return fence.isPresent();
  }

  /// As [WriteFences] names them.
  private Set<String> deadStores() {
    return IntStream.range(0, stores.size())
        .filter(number -> !store(number).process().isAlive())
        .mapToObj(number -> "store " + storeId(number) + " at " + store(number).address())
        .collect(Collectors.toSet());
  }

  boolean replicatorEnds() {
    return replicator.result().code() == 0;
  }

  LogTaskStatusResponse log() {
    return new LogTaskAdmin(connection.pd()).status();
  }

  boolean hasBackupSchedule() {
    return !pdHas("/backup-schedule", "/state", "none");
  }

  boolean logIsRunning() {
    var status = log();
    return status.hasTask()
        && !status.getTask().getPaused()
        && status.getTask().getError().isEmpty();
  }

  boolean hasFunction(String name) {
    return PdClient.await(new FunctionCatalogClient(connection.pd()).list()).stream()
        .anyMatch(function -> function.getDefinition().getName().equals(name));
  }

  boolean hasFence() {
    return new WriteFences(connection).find(0).isPresent();
  }

  boolean backupIsIntact(String name) {
    return Command.cairn(List.of("backup", "verify", "--storage", output(name).toString())).code()
        == 0;
  }

  boolean hasUnfinishedRestore() {
    return etcd().range(RangeRequest.newBuilder().setKey(RESTORE_TASK).build()).getCount() > 0;
  }

  private KVGrpc.KVBlockingStub etcd() {
    return KVGrpc.newBlockingStub(cluster.channels().to(cluster.pd().address()))
        .withDeadlineAfter(TIMEOUT);
  }

  Path output(String name) {
    return cluster.home().resolve(name);
  }

  String read(String name) {
    try {
      return new String(Files.readAllBytes(output(name)), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // Preparations

  Http.Response send(String method, String path, String json) {
    var prefix = path.startsWith("/pd/") || path.startsWith("/dashboard/") ? "" : API;
    var line = path;
    for (var variable : variables.entrySet()) {
      line = line.replace(variable.getKey(), variable.getValue());
    }
    return http.send(method, "http://" + cluster.pd().address() + prefix + line, json);
  }

  void holdGc(String service) {
    var request =
        UpdateServiceGCSafePointRequest.newBuilder()
            .setHeader(cluster.pdView().header())
            .setServiceId(ByteString.copyFromUtf8(service))
            .setTTL(3600)
            .setSafePoint(client.txn().timestamp());
    var _ = cluster.pdView().longDeadlineStub().updateServiceGCSafePoint(request.build());
  }

  /// On API V1, this refuses no write.
  void fenceKeyspace() {
    if (!hasFence()) {
      var fence = WriteFence.of(0, WriteFence.Reason.STANDBY, 0, ByteString.EMPTY);
      var _ = new WriteFences(connection).put(fence);
    }
  }

  void recordUnfinishedRestore() {
    var _ = etcd().put(PutRequest.newBuilder().setKey(RESTORE_TASK).build());
  }

  /// Registers a store that does not exist.
  void registerStore(long id) {
    var store = Store.newBuilder().setId(id).setAddress("127.0.0.1:" + FreePorts.next());
    int level = FormatLevel.SUPPORTED.number();
    store.setCairnSupportedLevel(level).setCairnMarkedLevel(level);
    var _ = PdClient.await(connection.pd().putStore(store.build()));
    var stats = StoreStats.newBuilder().setStoreId(id).setCapacity(1L << 40).setAvailable(1L << 40);
    var _ = PdClient.await(connection.pd().storeHeartbeat(stats.build(), null));
  }

  /// Adds the member `pd-2`.
  void joinPd() {
    cluster.joinPd("pd-2");
    awaitTwoPds();
  }

  void makePdLeader(String name) {
    awaiting(name + " leads")
        .until(() -> {
          var _ = send("POST", "/leader/transfer/" + name, "");
          return pdHas("/leader", "/name", name);
        });
    awaitTwoPds();
  }

  private void awaitTwoPds() {
    awaiting("two healthy voters")
        .until(() ->
            pd("/members").path("members").size() == 2
                && pd("/health").findValuesAsText("health").equals(List.of("true", "true")));
  }

  @Override
  public void close() {
    try (cluster;
        standby;
        http;
        client;
        connection) {
      replicator.interrupt();
    }
  }
}
