package dev.cairn.it.cluster;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kvproto.metapb.Peer;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.Region;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import org.awaitility.core.ConditionFactory;

/// A cluster of PDs and stores on free ports, with data directories under one temporary directory.
/// Test classes get one from [ClusterExtension].
///
/// Each server is a process, unless [#inProcess] moves it into this JVM, where a start costs a
/// fraction of the processor time. A test needs processes for signals, exit codes and limits, and
/// to show that data survives a crash.
///
/// Not thread-safe, except for client sessions and PD queries.
public final class RealCluster implements AutoCloseable {
  /// The timeout for conditions whose duration is not under test. Raise it on a busy machine with
  /// `-Dit.deadline=SECONDS`.
  public static final Duration DEADLINE =
      Duration.ofSeconds(Long.getLong("it.deadline", 300).longValue());

  /// Store arguments for a test in which a pause of a few seconds must not move a Region's leader.
  public static final List<String> STABLE_LEADERS =
      List.of("--set", "raftstore.raft-election-timeout-ticks=20");

  private static final Duration POLL_INTERVAL_STEP = Duration.ofMillis(50);
  private static final int REPLICAS = 3;
  private static final int LOG_LINES = 60;
  private static final long SECONDS_PER_CALL = 5;

  private final ChannelCache channels = new ChannelCache();
  private final List<Member> stores = new ArrayList<>();
  private final Map<Member, PartitionProxy> proxies = new HashMap<>();
  private final Map<Member, PartitionProxy> egressProxies = new HashMap<>();
  private final Path home;
  private final List<Member> pds;
  private final PdView pdView;

  /// A cluster with this many stores, not started yet.
  public RealCluster(int storeCount) {
    this(storeCount, List.of());
  }

  /// A cluster with extra arguments for each store.
  public RealCluster(int storeCount, List<String> storeArguments) {
    this(storeCount, storeArguments, List.of());
  }

  /// A cluster with extra arguments for each store and for PD.
  public RealCluster(int storeCount, List<String> storeArguments, List<String> pdArguments) {
    this(pdArguments);
    for (int i = 1; i <= storeCount; i++) {
      stores.add(Member.store(home, "store-" + i, pd().address(), storeArguments));
    }
  }

  /// A cluster in which each store is reachable only through its own proxy, not started yet.
  public static RealCluster behindProxies(int storeCount) {
    var cluster = new RealCluster(List.of());
    for (int i = 1; i <= storeCount; i++) {
      var target = "127.0.0.1:" + FreePorts.next();
      var proxy = PartitionProxy.inFrontOf(FreePorts.next(), () -> Optional.of(target));
      var name = "store-" + i;
      var store = Member.storeBehind(proxy, target, cluster.home, name, cluster.pd().address());
      cluster.stores.add(store);
      cluster.proxies.put(store, proxy);
    }
    return cluster;
  }

  /// A cluster with one store in each of these zones, not started yet.
  public static RealCluster inZones(List<String> zones, List<String> storeArguments) {
    var cluster = new RealCluster(List.of());
    for (String zone : zones) {
      var arguments = new ArrayList<>(storeArguments);
      arguments.addAll(List.of("--labels", "zone=" + zone));
      cluster.stores.add(
          Member.store(
              cluster.home,
              "store-" + (cluster.stores.size() + 1),
              cluster.pd().address(),
              arguments));
    }
    return cluster;
  }

  /// A cluster with several PDs, not started yet.
  public static RealCluster withPds(int pdCount, int storeCount) {
    return withPds(pdCount, Collections.nCopies(storeCount, List.of()));
  }

  /// A cluster with several PDs and one store for each list of extra arguments, not started yet.
  public static RealCluster withPds(int pdCount, List<List<String>> storeArguments) {
    var cluster = new RealCluster(home -> Member.pds(home, pdCount));
    for (var arguments : storeArguments) {
      var name = "store-" + (cluster.stores.size() + 1);
      cluster.stores.add(Member.store(cluster.home, name, cluster.pdAddresses(), arguments));
    }
    return cluster;
  }

  /// Like [#withPds], but supports [#isolate].
  public static RealCluster partitionable(int pdCount, int storeCount) {
    var cluster = new RealCluster(home -> Member.pds(home, pdCount));
    cluster.pds.replaceAll(cluster::withEgressProxy);
    for (int i = 1; i <= storeCount; i++) {
      cluster.addStore("store-" + i);
    }
    return cluster;
  }

  private Member withEgressProxy(Member member) {
    var egressProxy = new PartitionProxy();
    var options = new ArrayList<>(egressProxy.jvmOptions());
    options.add("-Xmx256m");
    var proxied = member.withJvm(options);
    egressProxies.put(proxied, egressProxy);
    return proxied;
  }

  private RealCluster(List<String> pdArguments) {
    this(home -> List.of(Member.pd(home, "pd", pdArguments)));
  }

  private RealCluster(Function<Path, List<Member>> pdFactory) {
    try {
      home = Files.createTempDirectory("cairn-it-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pds = new CopyOnWriteArrayList<>(pdFactory.apply(home));
    pdView = new PdView(channels, () -> pds.stream().map(Member::address).toList());
  }

  /// Runs all servers in this JVM.
  public RealCluster inProcess() {
    return inProcess(RealCluster::members);
  }

  /// Runs some servers in this JVM, such as [#pds] or [#stores].
  public RealCluster inProcess(Function<RealCluster, List<Member>> servers) {
    servers.apply(this).forEach(member -> member.process().runInProcess());
    return this;
  }

  /// Starts all processes that are not alive, and waits until they serve and everything is
  /// replicated.
  public void start() {
    var started = members().stream().filter(member -> !member.process().isAlive()).toList();
    started.forEach(member -> member.process().start());
    LoadThrottle.during(() -> awaitStarted(started));
  }

  private void awaitStarted(List<Member> started) {
    awaitReplicated();
    // PD's persisted Region metadata does not show whether a process is still starting.
    for (var member : started) {
      if (pds.contains(member)) {
        awaitPd(member);
      } else {
        awaitServing(member, DEADLINE);
      }
    }
  }

  private void awaitPd(Member pd) {
    awaiting(pd.name() + " knows the PD leader")
        .until(() -> {
          channels.retryNow();
          return PDGrpc.newBlockingStub(channels.to(pd.address()))
              .withDeadlineAfter(SECONDS_PER_CALL, TimeUnit.SECONDS)
              .getMembers(GetMembersRequest.getDefaultInstance())
              .hasLeader();
        });
  }

  /// The parent directory of the data directories and logs.
  public Path home() {
    return home;
  }

  /// PD, or the first of several.
  public Member pd() {
    return pds.getFirst();
  }

  /// All PDs.
  public List<Member> pds() {
    return List.copyOf(pds);
  }

  /// The PD leader, according to the first member that knows one.
  public Member pdLeader() {
    var address = pdView.leader();
    return pds.stream().filter(pd -> pd.address().equals(address)).findFirst().orElseThrow();
  }

  /// Starts one more PD in this JVM, which joins the others.
  public Member joinPd(String name) {
    var pd = Member.joining(home, name, pdAddresses());
    pd.process().runInProcess();
    pd.process().start();
    pds.add(pd);
    return pd;
  }

  /// Drops a stopped PD from this object's member list.
  public void forgetPd(Member pd) {
    if (pd.process().isAlive() || !pds.remove(pd)) {
      throw new IllegalStateException(pd.name() + " is alive, or not a PD");
    }
  }

  /// The comma-separated client addresses of all PDs.
  public String pdAddresses() {
    return String.join(",", pds.stream().map(Member::address).toList());
  }

  /// The stores, in the order of their names.
  public List<Member> stores() {
    return List.copyOf(stores);
  }

  /// Adds an empty store to a [#partitionable] cluster, without starting it.
  public Member addStore(String name) {
    var store = withEgressProxy(Member.store(home, name, pdAddresses(), List.of()));
    stores.add(store);
    return store;
  }

  /// Drops a stopped store, so that waits no longer expect it.
  public void forgetStore(Member store) {
    if (isAlive(store) || !stores.remove(store)) {
      throw new IllegalStateException(store.name() + " is alive, or unknown");
    }
  }

  /// Stalls all traffic between this process and the others until [#rejoin]. Requires a
  /// [#partitionable] cluster.
  public void isolate(Member member) {
    var own = Objects.requireNonNull(egressProxies.get(member), "requires a partitionable cluster");
    var addresses = List.of(member.address(), member.peerAddress());
    for (var proxy : egressProxies.values()) {
      proxy.block(target -> proxy.equals(own) != addresses.contains(target));
    }
  }

  /// Ends the partition.
  public void rejoin() {
    egressProxies.values().forEach(PartitionProxy::unblock);
  }

  /// The proxy in front of a store.
  public PartitionProxy proxy(Member store) {
    return Objects.requireNonNull(proxies.get(store), "requires a cluster from behindProxies");
  }

  /// PD and the stores.
  public List<Member> members() {
    var all = new ArrayList<>(pds);
    all.addAll(stores);
    return all;
  }

  /// The servers that can run in this JVM if the test harms only the first store.
  public List<Member> allButTheFirstStore() {
    return members().stream().filter(member -> !member.equals(stores.getFirst())).toList();
  }

  /// Queries PD.
  public PdView pdView() {
    return pdView;
  }

  /// Channels to any process.
  public ChannelCache channels() {
    return channels;
  }

  /// A new official client, which the caller must close.
  public OfficialClient client() {
    // The client gives up at once while PD has no leader.
    return awaiting("a session of the official client")
        .ignoreExceptionsInstanceOf(RuntimeException.class)
        .until(() -> OfficialClient.connect(pdAddresses()), _ -> true);
  }

  /// Waits for a condition, ignoring gRPC errors from processes that are down.
  public static ConditionFactory awaiting(String what) {
    return await(what)
        .atMost(DEADLINE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval((polls, _) -> POLL_INTERVAL_STEP.multipliedBy(Math.min(polls, 6)))
        .ignoreException(StatusRuntimeException.class);
  }

  /// Repeats a query until it has no gRPC error, since a busy machine can cause a PD election.
  public static <T> T retrying(String what, Callable<T> query) {
    return awaiting(what).until(query, _ -> true);
  }

  /// Waits until all stores are up and every Region has a leader and three up-to-date voters, or
  /// one per store if there are fewer stores.
  public void awaitReplicated() {
    int wanted = Math.min(REPLICAS, stores.size());
    awaiting(wanted + " replicas and a leader for every Region")
        .failFast("a process is dead", () -> !members().stream().allMatch(this::isAlive))
        .until(() -> {
          channels.retryNow();
          var regions = pdView.regions();
          return pdView.stores().size() == stores.size()
              && !regions.isEmpty()
              && regions.stream().allMatch(region -> isReplicated(region, wanted));
        });
  }

  /// Waits until no operator is running and everything is replicated. PD may start new ones later.
  public void awaitSettled() {
    awaiting("all operators finish").until(() -> !pdView.hasRunningOperators());
    awaitReplicated();
  }

  /// Splits Regions at these keys and waits until they are scattered.
  public void splitAndScatter(List<String> keys) {
    var request =
        SplitAndScatterRegionsRequest.newBuilder()
            .setHeader(retrying("the cluster id", pdView::header))
            .setRetryLimit(20);
    keys.forEach(key -> request.addSplitKeys(ByteString.copyFromUtf8(key)));
    var response =
        retrying(
            "the splits", () -> pdView.longDeadlineStub().splitAndScatterRegions(request.build()));
    if (response.getSplitFinishedPercentage() != 100) {
      throw new AssertionError("not all Regions were split: " + response);
    }
    // PD responds as soon as scattering has started.
    awaitSettled();
  }

  /// Waits until a started store passes its health check.
  public void awaitServing(Member store, Duration atMost) {
    LoadThrottle.during(() -> {
      awaiting(store.name() + " serves")
          .atMost(atMost)
          .failFast(store.name() + " is dead", () -> !isAlive(store))
          .until(() -> {
            channels.retryNow();
            var health =
                HealthGrpc.newBlockingStub(channels.to(store.address()))
                    .withDeadlineAfter(SECONDS_PER_CALL, TimeUnit.SECONDS);
            return health.check(HealthCheckRequest.getDefaultInstance()).getStatus()
                == ServingStatus.SERVING;
          });
    });
  }

  private boolean isAlive(Member member) {
    return member.process().isAlive();
  }

  private boolean isReplicated(Region region, int wanted) {
    var peers = region.getRegion().getPeersList();
    return region.getLeader().getId() != 0
        && region.getDownPeersCount() == 0
        && region.getPendingPeersCount() == 0
        && peers.size() == wanted
        && peers.stream().allMatch(peer -> peer.getRole() == PeerRole.Voter)
        && replicas(region).stream().anyMatch(Replica::isLeader);
  }

  /// The replicas of the Region that holds the key, as PD knows them.
  public List<Replica> replicas(ByteString key) {
    return replicas(pdView.region(key));
  }

  private List<Replica> replicas(Region region) {
    var replicas = new ArrayList<Replica>();
    for (Peer peer : region.getRegion().getPeersList()) {
      var address = pdView.storeAddress(peer.getStoreId());
      replicas.add(new Replica(channels, address, region.getRegion(), peer));
    }
    return replicas;
  }

  /// The replica on that store of the Region that holds the key.
  public Replica replica(Member store, ByteString key) {
    return replicas(key).stream()
        .filter(replica -> replica.address().equals(store.address()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no replica on " + store.name()));
  }

  /// Waits until a store serves as the leader of the Region that holds the key.
  public Member awaitLeader(ByteString key) {
    var found = new ArrayList<Member>();
    awaiting("a leader")
        .until(() -> {
          for (Replica replica : replicas(key)) {
            var store = storeAt(replica.address());
            if (store.process().isAlive() && replica.isLeader()) {
              found.add(store);
              return true;
            }
          }
          return false;
        });
    return found.getFirst();
  }

  private Member storeAt(String address) {
    return stores.stream()
        .filter(store -> store.address().equals(address))
        .findFirst()
        .orElseThrow(() -> new AssertionError("PD reports an unknown store at " + address));
  }

  /// PD's view and the tail of every log, for failure messages.
  public String describe() {
    var text = new StringBuilder("=== the cluster in " + home + "\n");
    try {
      text.append(pdView.describe());
    } catch (StatusRuntimeException e) {
      text.append("PD does not respond: ").append(e.getMessage());
    }
    for (Member member : members()) {
      text.append("\n=== ").append(member.name()).append(" at ").append(member.address());
      text.append(member.process().isAlive() ? ", alive\n" : ", dead\n");
      text.append(member.process().logTail(LOG_LINES));
    }
    return text.toString();
  }

  /// Kills all processes and deletes all data.
  @Override
  public void close() {
    channels.close();
    members().stream().filter(this::isAlive).forEach(member -> member.process().sendKill());
    members().forEach(member -> member.process().close());
    proxies.values().forEach(PartitionProxy::close);
    egressProxies.values().forEach(PartitionProxy::close);
    Member.deleteTree(home);
  }
}
