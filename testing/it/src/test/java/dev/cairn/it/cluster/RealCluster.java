package dev.cairn.it.cluster;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.proxy.PartitionProxy;
import dev.cairn.rpc.tls.TlsConfig;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import kvproto.metapb.Peer;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.Region;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// The PDs and stores of an integration test. [#withStores] begins its description, and a
/// [ClusterExtension] runs it for a test class.
///
/// Each server is a process, unless [ClusterOptions#inProcess] moves it into this JVM, where a
/// start costs a fraction of the processor time. A test needs processes for signals, exit codes and
/// limits, and to show that data survives a crash.
///
/// Not thread-safe, except for client sessions and PD queries.
public final class RealCluster implements AutoCloseable {
  /// The timeout for conditions whose duration is not under test. Raise it on a busy machine with
  /// `-Dit.deadline=SECONDS`.
  public static final Duration DEADLINE =
      Duration.ofSeconds(Long.getLong("it.deadline", 300).longValue());

  /// With TLS, the certificate of the servers and of this class's own requests.
  public static final String MEMBER = "member";

  private static final Duration POLL_INTERVAL_STEP = Duration.ofMillis(50);
  private static final int LOG_LINES = 60;
  private static final long SECONDS_PER_CALL = 5;

  private final List<Member> pds = new CopyOnWriteArrayList<>();
  private final List<Member> stores = new ArrayList<>();
  private final ClusterOptions options;
  private final Placement placement;
  private final Caller caller;
  private final ChannelCache channels;
  private final PdView pdView;
  private final ServerFactory servers;

  /// Begins the description of a cluster.
  public static ClusterOptions withStores(int count) {
    return new ClusterOptions(count);
  }

  /// A cluster without servers, for a test that must [#add] those of its own command lines.
  public RealCluster(Placement placement, TlsConfig files) {
    this(withStores(0), placement, null, files);
  }

  private RealCluster(
      ClusterOptions options, Placement placement, @Nullable Openssl authority, TlsConfig files) {
    this.options = options;
    this.placement = placement;
    Supplier<List<String>> addresses = () -> pds.stream().map(Member::address).toList();
    caller = new Caller(files, addresses, placement.httpTimeout());
    channels = new ChannelCache(files);
    pdView = new PdView(channels, addresses);
    servers = new ServerFactory(options, placement, authority, caller, channels);
  }

  static RealCluster create(ClusterOptions options, Placement placement) {
    var authority = options.certificates.isEmpty() ? null : placement.newAuthority();
    options.certificates.forEach(name -> authority.issue(name, name));
    var files = authority == null ? TlsConfig.NONE : authority.files(MEMBER);
    var cluster = new RealCluster(options, placement, authority, files);
    cluster.servers.firstPds().forEach(cluster::add);
    for (int i = 1; i <= options.stores; i++) {
      cluster.addStore("store-" + i);
    }
    return cluster;
  }

  /// `127.0.0.1` with a free port.
  public static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  /// Starts all servers that are not alive, and waits until they serve and everything is
  /// replicated.
  public void start() {
    var started = members().stream().filter(member -> !isAlive(member)).toList();
    started.stream().filter(Member::isPd).forEach(pd -> pd.process().start());
    // A released store exits if it finds no PD in time, and six JVMs start slowly on a small
    // machine.
    if (!options.releaseClassPath.isEmpty()) {
      LoadThrottle.during(() -> pds.forEach(this::awaitPd));
    }
    started.stream().filter(stores::contains).forEach(store -> store.process().start());
    LoadThrottle.during(() -> awaitStarted(started));
  }

  private void awaitStarted(List<Member> started) {
    if (!stores.isEmpty()) {
      awaitReplicated();
    }
    // PD's persisted Region metadata does not show whether a process is still starting.
    for (var member : started) {
      if (member.isPd()) {
        awaitPd(member);
      }
      if (!member.isPd() || stores.isEmpty()) {
        awaitServing(member, DEADLINE);
      }
    }
  }

  private void awaitPd(Member pd) {
    awaiting(pd.name() + " knows the PD leader")
        .failFast(pd.name() + " is dead", () -> !isAlive(pd))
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
    return placement.home();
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
    return pds.stream()
        .filter(pd -> pd.advertisedAddress().equals(address))
        .findFirst()
        .orElseThrow();
  }

  /// Like [#pdLeader], but waits while there is none.
  public Member awaitPdLeader() {
    return retrying("a PD leader", this::pdLeader);
  }

  /// A PD that joins the others when it starts. The caller closes it.
  public Member newPd(String name) {
    return servers.joiningPd(name, pds);
  }

  /// Starts one more PD in this JVM, which joins the others.
  public Member joinPd(String name) {
    var pd = newPd(name);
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
    return caller.pdAddresses();
  }

  /// The stores, in the order of their names.
  public List<Member> stores() {
    return List.copyOf(stores);
  }

  /// A store that has only these extra flags, and that no wait expects. The caller closes it.
  public Member newStore(String name, String... flags) {
    return servers.store(name, pds, List.of(flags));
  }

  /// Adds an empty store like the others, without starting it.
  public Member addStore(String name) {
    var flags = options.storeFlags.stream().flatMap(byName -> byName.apply(name).stream());
    return add(servers.store(name, pds, flags.toList()));
  }

  /// Adds a server, without starting it.
  public Member add(Member member) {
    (member.isPd() ? pds : stores).add(member);
    return member;
  }

  /// Drops a stopped store, so that waits no longer expect it.
  public void forgetStore(Member store) {
    if (isAlive(store) || !stores.remove(store)) {
      throw new IllegalStateException(store.name() + " is alive, or unknown");
    }
  }

  /// Stalls all traffic between this process and the others until [#rejoin]. Requires a
  /// [ClusterOptions#partitionable] cluster.
  public void isolate(Member member) {
    ((LoopbackPlacement) placement).isolate(member);
  }

  /// Ends the partition.
  public void rejoin() {
    ((LoopbackPlacement) placement).rejoin();
  }

  /// The proxy in front of a store. Requires [ClusterOptions#behindProxies].
  public PartitionProxy proxy(Member store) {
    return ((LoopbackPlacement) placement)
        .proxy(store, LoopbackPlacement.Proxies.IN_FRONT_OF_STORES);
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

  /// The CA of a cluster with TLS.
  public Openssl authority() {
    return Objects.requireNonNull(servers.authority(), "requires a cluster with TLS");
  }

  /// The caller without a certificate, or with TLS that of [#MEMBER].
  public Caller caller() {
    return caller;
  }

  /// The caller with this certificate of the [#authority].
  public Caller as(String certificate) {
    return new Caller(authority().files(certificate), caller.pds(), caller.httpTimeout());
  }

  /// Short for [Caller#cairn(String...)].
  public Command cairn(String... arguments) {
    return caller.cairn(arguments);
  }

  /// Short for [Caller#client].
  public CairnClientBuilder cairnClient() {
    return caller.client();
  }

  /// A new official client without TLS, which the caller must close.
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

  /// Waits until all stores are up and every Region has a leader and all its voters up to date,
  /// which is one per store if there are fewer stores than replicas.
  public void awaitReplicated() {
    int wanted = Math.min(options.replicas, stores.size());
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

  /// Waits until all servers pass the checks of a rolling restart.
  public void awaitReady() {
    members().forEach(this::awaitReady);
  }

  /// Waits until the server passes the checks of a rolling restart.
  public void awaitReady(Member member) {
    awaiting(member.name() + " is ready")
        .failFast(member.name() + " is dead", () -> !isAlive(member))
        .until(() -> member.get("/ready?level=full"), response -> response.status() == 200);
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

  /// The id of the store at this server's address that is not a tombstone.
  public long storeId(Member store) {
    return retrying("the stores", pdView::stores).stream()
        .filter(known -> known.getAddress().equals(store.advertisedAddress()))
        .findFirst()
        .orElseThrow()
        .getId();
  }

  /// The store that advertises this address.
  public Member storeAt(String address) {
    return stores.stream()
        .filter(store -> store.advertisedAddress().equals(address))
        .findFirst()
        .orElseThrow(() -> new AssertionError("PD reports an unknown store at " + address));
  }

  /// PD's view and the tail of every log, for failure messages.
  public String describe() {
    var text = new StringBuilder("=== the cluster in " + home() + "\n");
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

  /// Adds what [#describe] returns to a failure.
  public void addStateTo(Throwable failure) {
    var state = new AssertionError("the state at this failure:\n" + describe());
    state.setStackTrace(new StackTraceElement[0]);
    failure.addSuppressed(state);
  }

  /// Kills all processes and deletes all data.
  @Override
  public void close() {
    channels.close();
    members().stream().filter(this::isAlive).forEach(member -> member.process().sendKill());
    members().forEach(member -> member.process().close());
    placement.close();
  }
}
