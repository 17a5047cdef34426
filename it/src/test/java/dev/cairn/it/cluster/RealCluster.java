package dev.cairn.it.cluster;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

/// A PD and some stores as processes of their own, on free ports and with data directories of their
/// own below one temporary directory. A test class holds one by [ClusterExtension].
///
/// Not thread-safe, but for sessions and what PD says.
public final class RealCluster implements AutoCloseable {
  /// How long a condition is awaited that says nothing about time; `-Dit.deadline=SECONDS` for a
  /// machine that has much else to do.
  public static final Duration DEADLINE =
      Duration.ofSeconds(Long.getLong("it.deadline", 300).longValue());

  private static final int REPLICAS = 3;
  private static final int LOG_LINES = 60;
  private static final long SECONDS_PER_CALL = 5;

  private final Channels channels = new Channels();
  private final List<Member> stores = new ArrayList<>();
  private final Map<Member, TcpProxy> proxies = new HashMap<>();
  private final Map<Member, Outlet> outlets = new HashMap<>();
  private final Path home;
  private final List<Member> pds;
  private final PdView pdView;

  /// A cluster of that many stores, not started yet.
  public RealCluster(int storeCount) {
    this(storeCount, List.of());
  }

  /// The same, with more arguments for each store.
  public RealCluster(int storeCount, List<String> storeArguments) {
    this(storeCount, storeArguments, List.of());
  }

  /// The same, with more arguments for PD, too.
  public RealCluster(int storeCount, List<String> storeArguments, List<String> pdArguments) {
    this(pdArguments);
    for (int i = 1; i <= storeCount; i++) {
      stores.add(Member.store(home, "store-" + i, pd().address(), storeArguments));
    }
  }

  /// A cluster of stores that everybody reaches only through a proxy each, not started yet.
  public static RealCluster behindProxies(int storeCount) {
    var cluster = new RealCluster(List.of());
    for (int i = 1; i <= storeCount; i++) {
      var proxy = new TcpProxy();
      var name = "store-" + i;
      var store = Member.storeBehind(proxy, cluster.home, name, cluster.pd().address());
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

  /// A cluster of several PDs and of stores that know all of them, not started yet.
  public static RealCluster withPds(int pdCount, int storeCount) {
    var cluster = new RealCluster(home -> Member.pds(home, pdCount));
    for (int i = 1; i <= storeCount; i++) {
      cluster.stores.add(
          Member.store(cluster.home, "store-" + i, cluster.pdAddresses(), List.of()));
    }
    return cluster;
  }

  /// The same, but each process can be cut off from all others: [#isolate].
  public static RealCluster wired(int pdCount, int storeCount) {
    var cluster = new RealCluster(home -> Member.pds(home, pdCount));
    cluster.pds.replaceAll(cluster::wire);
    for (int i = 1; i <= storeCount; i++) {
      cluster.addStore("store-" + i);
    }
    return cluster;
  }

  private Member wire(Member member) {
    var outlet = new Outlet();
    var options = new ArrayList<>(outlet.jvmOptions());
    options.add("-Xmx256m");
    var wired = member.withJvm(options);
    outlets.put(wired, outlet);
    return wired;
  }

  private RealCluster(List<String> pdArguments) {
    this(home -> List.of(Member.pd(home, "pd", pdArguments)));
  }

  private RealCluster(Function<Path, List<Member>> pdsBelow) {
    try {
      home = Files.createTempDirectory("cairn-it-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pds = new CopyOnWriteArrayList<>(pdsBelow.apply(home));
    pdView = new PdView(channels, () -> pds.stream().map(Member::address).toList());
  }

  /// Starts all processes that are not alive, and waits until they serve and everything is
  /// replicated.
  public void start() {
    var started = members().stream().filter(member -> !member.process().isAlive()).toList();
    started.forEach(member -> member.process().start());
    awaitReplicated();
    // What PD remembers of replicas says nothing of who is still on its way.
    for (var member : started) {
      if (pds.contains(member)) {
        awaitPd(member);
      } else {
        awaitServing(member, DEADLINE);
      }
    }
  }

  private void awaitPd(Member pd) {
    awaiting(pd.name() + " knows who leads")
        .until(() -> {
          channels.retryNow();
          return PDGrpc.newBlockingStub(channels.to(pd.address()))
              .withDeadlineAfter(SECONDS_PER_CALL, TimeUnit.SECONDS)
              .getMembers(GetMembersRequest.getDefaultInstance())
              .hasLeader();
        });
  }

  /// Below it are the data directories and the logs.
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

  /// The PD that leads, according to the first that answers.
  public Member leadingPd() {
    var address = pdView.leader();
    return pds.stream().filter(pd -> pd.address().equals(address)).findFirst().orElseThrow();
  }

  /// Starts one more PD, which joins the others.
  public Member joinPd(String name) {
    var pd = Member.joining(home, name, pdAddresses());
    pd.process().start();
    pds.add(pd);
    return pd;
  }

  /// That PD belongs to the cluster no more, and is dead.
  public void forgetPd(Member pd) {
    if (pd.process().isAlive() || !pds.remove(pd)) {
      throw new IllegalStateException(pd.name() + " is alive, or not a PD");
    }
  }

  /// Where all PDs are, as clients and stores are told.
  public String pdAddresses() {
    return String.join(",", pds.stream().map(Member::address).toList());
  }

  /// The stores, in the order of their names.
  public List<Member> stores() {
    return List.copyOf(stores);
  }

  /// One more store for a [#wired] cluster, on a free port and with an empty disk; not started yet.
  public Member addStore(String name) {
    var store = wire(Member.store(home, name, pdAddresses(), List.of()));
    stores.add(store);
    return store;
  }

  /// From now on the cluster is well without this store, which is dead.
  public void retire(Member store) {
    if (isAlive(store) || !stores.remove(store)) {
      throw new IllegalStateException(store.name() + " is alive, or unknown");
    }
  }

  /// Nothing that this process and others send each other arrives, until it [#rejoin]s. Of a
  /// [#wired] cluster.
  public void isolate(Member member) {
    pass(member, Passage.SILENT);
  }

  /// It and the others reach each other again.
  public void rejoin(Member member) {
    pass(member, Passage.OPEN);
  }

  private void pass(Member member, Passage passage) {
    for (var other : members()) {
      if (!other.equals(member)) {
        for (var pair : List.of(List.of(member, other), List.of(other, member))) {
          var way = Objects.requireNonNull(outlets.get(pair.getFirst()), "made by wired");
          way.set(pair.getLast().address(), passage);
          way.set(pair.getLast().peerAddress(), passage);
        }
      }
    }
  }

  /// The proxy before that store.
  public TcpProxy proxy(Member store) {
    return Objects.requireNonNull(proxies.get(store), "made by behindProxies");
  }

  /// PD and the stores.
  public List<Member> members() {
    var all = new ArrayList<>(pds);
    all.addAll(stores);
    return all;
  }

  /// What PD says.
  public PdView pdView() {
    return pdView;
  }

  /// Channels to any process.
  public Channels channels() {
    return channels;
  }

  /// An official client, to be closed.
  public OfficialClient client() {
    return OfficialClient.to(pdAddresses());
  }

  /// Waits for a condition that may fail to be asked for while processes are down.
  public static ConditionFactory awaiting(String what) {
    return await(what)
        .atMost(DEADLINE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .ignoreException(StatusRuntimeException.class);
  }

  /// Waits until all stores are up, and every Region has a leader and its replicas, on all stores
  /// or three of them, none behind.
  public void awaitReplicated() {
    int wanted = Math.min(REPLICAS, stores.size());
    awaiting(wanted + " replicas of everything, with a leader")
        .failFast("a process is dead", () -> !members().stream().allMatch(this::isAlive))
        .until(() -> {
          channels.retryNow();
          var regions = pdView.regions();
          return pdView.stores().size() == stores.size()
              && !regions.isEmpty()
              && regions.stream().allMatch(region -> isReplicated(region, wanted));
        });
  }

  /// Waits until PD does nothing to any Region, and everything is replicated. PD may begin anew.
  public void awaitSettled() {
    awaiting("the end of all operators").until(() -> !pdView.isOperating());
    awaitReplicated();
  }

  /// Lets Regions begin at these keys, and returns when they are spread over the stores.
  public void spreadRegions(List<String> keys) {
    var wish =
        SplitAndScatterRegionsRequest.newBuilder().setHeader(pdView.header()).setRetryLimit(20);
    keys.forEach(key -> wish.addSplitKeys(ByteString.copyFromUtf8(key)));
    var answer = pdView.patientCalls().splitAndScatterRegions(wish.build());
    if (answer.getSplitFinishedPercentage() != 100) {
      throw new AssertionError("not all Regions were divided: " + answer);
    }
    // PD answers once it has begun to spread them.
    awaitSettled();
  }

  /// Waits until a store that was started answers.
  public void awaitServing(Member store, Duration atMost) {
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
        && replicas(region).stream().anyMatch(Replica::leads);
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

  /// Waits until a store answers as the leader of the Region that holds the key.
  public Member awaitLeader(ByteString key) {
    var found = new ArrayList<Member>();
    awaiting("a leader")
        .until(() -> {
          for (Replica replica : replicas(key)) {
            var store = storeAt(replica.address());
            if (store.process().isAlive() && replica.leads()) {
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
        .orElseThrow(() -> new AssertionError("PD knows a store at " + address));
  }

  /// For people: what PD says, and the end of every log.
  String describe() {
    var text = new StringBuilder("=== the cluster in " + home + "\n");
    try {
      text.append(pdView.describe());
    } catch (StatusRuntimeException e) {
      text.append("PD does not answer: ").append(e.getMessage());
    }
    for (Member member : members()) {
      text.append("\n=== ").append(member.name()).append(" at ").append(member.address());
      text.append(member.process().isAlive() ? ", alive\n" : ", dead\n");
      text.append(member.process().logTail(LOG_LINES));
    }
    return text.toString();
  }

  /// Kills what is alive and removes all data.
  @Override
  public void close() {
    channels.close();
    members().stream().filter(this::isAlive).forEach(member -> member.process().strike());
    members().forEach(member -> member.process().close());
    proxies.values().forEach(TcpProxy::close);
    outlets.values().forEach(Outlet::close);
    Member.deleteTree(home);
  }
}
