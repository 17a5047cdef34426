package dev.cairn.it.cluster;

import dev.cairn.it.cluster.LoopbackPlacement.Proxies;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.store.config.DiskSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Describes a [RealCluster]. By default it has one standalone PD named `pd`, API V1 and no TLS,
/// and each server is a process on 127.0.0.1. A later setting overrides an earlier one.
public final class ClusterOptions {
  /// A pause of a few seconds does not end the lease of PD's leader.
  private static final RaftTimingConfig STABLE_PD_LEADER =
      new RaftTimingConfig(
          Duration.ofMillis(100),
          /* electionTicks= */ 60,
          /* lease= */ Duration.ofMillis(5_500),
          /* diskTimeoutTicks= */ 600,
          RaftTimingConfig.DEFAULT.stableTicks());

  final int stores;
  final List<String> pdFlags = new ArrayList<>();
  final List<Function<String, List<String>>> storeFlags = new ArrayList<>();
  final Set<String> certificates = new LinkedHashSet<>();
  int pds;
  int replicas = 3;
  String roles = "";
  boolean isAudited;
  String releaseClassPath = "";

  private final List<Consumer<RealCluster>> preparations = new ArrayList<>();
  private Supplier<Placement> placement = () -> new LoopbackPlacement(Proxies.NONE);

  ClusterOptions(int stores) {
    this.stores = stores;
  }

  /// PD members named `pd-1` and so on, which have peer addresses.
  public ClusterOptions pds(int count) {
    pds = count;
    return this;
  }

  /// The replicas of each Region.
  public ClusterOptions replicas(int count) {
    replicas = count;
    return pdSettings("replication.max-replicas=" + count);
  }

  /// Adds flags to each PD.
  public ClusterOptions pdFlags(String... flags) {
    pdFlags.addAll(List.of(flags));
    return this;
  }

  /// Adds `KEY=VALUE` pairs to each PD.
  public ClusterOptions pdSettings(String... settings) {
    pdFlags.addAll(asFlags(List.of(settings)));
    return this;
  }

  /// Adds flags to each store.
  public ClusterOptions storeFlags(String... flags) {
    return storeFlags(_ -> List.of(flags));
  }

  /// Adds flags to each store by its name, which is `store-1` and so on.
  public ClusterOptions storeFlags(Function<String, List<String>> byName) {
    storeFlags.add(byName);
    return this;
  }

  /// Adds `KEY=VALUE` pairs to each store.
  public ClusterOptions storeSettings(String... settings) {
    return storeSettings(_ -> List.of(settings));
  }

  /// Adds `KEY=VALUE` pairs to each store by its name.
  public ClusterOptions storeSettings(Function<String, List<String>> byName) {
    return storeFlags(byName.andThen(ClusterOptions::asFlags));
  }

  /// Adds `KEY=VALUE` pairs to all servers.
  public ClusterOptions settings(String... settings) {
    return pdSettings(settings).storeSettings(settings);
  }

  private static List<String> asFlags(List<String> settings) {
    return settings.stream().map(setting -> "--set=" + setting).toList();
  }

  /// API V2, which needs TTL.
  public ClusterOptions apiV2() {
    return storeSettings("storage.api-version=2", "storage.enable-ttl=true");
  }

  /// For a test in which a pause of a few seconds must not move a Region's leader.
  public ClusterOptions stableLeaders() {
    return storeSettings("raftstore.raft-election-timeout-ticks=20");
  }

  /// Turns on mutual TLS, and issues [RealCluster#MEMBER] and certificates with these names.
  public ClusterOptions tls(String... names) {
    certificates.add(RealCluster.MEMBER);
    certificates.addAll(List.of(names));
    return this;
  }

  /// The content of the roles file, which must give [RealCluster#MEMBER] its role. Needs [#tls].
  public ClusterOptions roles(String file) {
    roles = file;
    return this;
  }

  /// Gives each server an [audit log][Member#auditLog].
  public ClusterOptions audited() {
    isAudited = true;
    return this;
  }

  /// Runs the servers of the release with this class path.
  public ClusterOptions release(String classPath) {
    releaseClassPath = classPath;
    return this;
  }

  /// Puts the servers elsewhere than on 127.0.0.1.
  public ClusterOptions on(Placement other) {
    placement = () -> other;
    return this;
  }

  /// Makes each store reachable only through its own [proxy][RealCluster#proxy].
  public ClusterOptions behindProxies() {
    placement = () -> new LoopbackPlacement(Proxies.IN_FRONT_OF_STORES);
    return this;
  }

  /// Supports [RealCluster#isolate].
  public ClusterOptions partitionable() {
    placement = () -> new LoopbackPlacement(Proxies.EGRESS);
    return this;
  }

  /// Supports [DiskFaults], and restores the production thresholds, which other tests raise.
  public ClusterOptions diskFaults() {
    preparations.add(cluster -> DiskFaults.install(cluster.home(), cluster.stores()));
    return storeSettings(
        "disk.slow-threshold=" + DiskSettings.DEFAULT.slowThreshold().toMillis() + "ms",
        "disk.hang-threshold=" + DiskSettings.DEFAULT.hangThreshold().toMillis() + "ms");
  }

  /// Runs all servers in this JVM.
  public ClusterOptions inProcess() {
    return inProcess(RealCluster::members);
  }

  /// Runs some servers in this JVM, such as [RealCluster#pds] or [RealCluster#stores].
  public ClusterOptions inProcess(Function<RealCluster, List<Member>> servers) {
    preparations.add(cluster -> servers.apply(cluster).forEach(it -> it.process().runInProcess()));
    return this;
  }

  /// Like [#inProcess()], for a test in which a pause of a few seconds must not move PD's leader.
  public ClusterOptions inProcessWithStablePdLeader() {
    inProcess();
    preparations.add(
        cluster -> cluster.pds().forEach(pd -> pd.process().runInProcess(STABLE_PD_LEADER)));
    return this;
  }

  /// The cluster, not started yet.
  public RealCluster build() {
    var cluster = RealCluster.create(this, placement.get());
    preparations.forEach(preparation -> preparation.accept(cluster));
    return cluster;
  }

  /// The started cluster. If the start fails, nothing is left running.
  public RealCluster start() {
    var cluster = build();
    try {
      cluster.start();
      return cluster;
    } catch (AssertionError | RuntimeException failure) {
      cluster.addStateTo(failure);
      cluster.close();
      throw failure;
    }
  }
}
