package dev.cairn.dashboard;

import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.time.Duration;
import java.util.Map;

/// The views of the cluster's current state, which share their caches for one term.
record LiveViews(
    OverviewView overview,
    TopologyView topology,
    RegionsView regions,
    RegionDetailView region,
    BackupView backup,
    FeedsView feeds,
    StoreActivities activities,
    StoresView stores,
    JobsView jobs) {

  /// Only a safeguard: a [ReadinessClient] gives up much earlier.
  private static final Duration READINESS_WAIT_MAX = Duration.ofSeconds(10);

  /// `scheme` is that of the members' URLs.
  static LiveViews of(
      LeaderState leader, Membership membership, String scheme, ReadinessCache.Source nodes) {
    var driver = leader.driver();
    var activities = new StoreActivities(leader.clock());
    var stores = new StoreStates(driver, leader.health(), activities);
    var census = new RegionCensusCache(leader, stores);
    var readiness = new ReadinessCache(leader.clock(), nodes, READINESS_WAIT_MAX);
    var topology = new TopologyView(leader, membership, scheme, stores, census, readiness);
    var backup = new BackupView(leader);
    var feeds = new FeedsView(leader, stores);
    var tolerance =
        new FaultToleranceMonitor(
            leader.clock(), driver, leader.health(), membership, leader.isAlive());
    var overloads = new Overloads(activities, leader.shedLoad());
    return new LiveViews(
        new OverviewView(
            topology,
            census,
            backup,
            leader,
            feeds,
            tolerance,
            overloads,
            new ClientsView(leader, activities)),
        topology,
        new RegionsView(driver, leader.keyspaces(), census, new PageCursors(driver)),
        new RegionDetailView(driver, census, leader.peerLogs()),
        backup,
        feeds,
        activities,
        new StoresView(activities, leader.clock()),
        new JobsView(leader, backup, feeds));
  }

  Map<String, DashboardView> byName() {
    return Map.of(
        "overview",
        overview,
        "topology",
        topology,
        "regions",
        regions,
        "region",
        region,
        "backup",
        backup,
        "feeds",
        feeds,
        "stores",
        stores,
        "requests",
        overview.clients().requests(),
        "clients",
        overview.clients(),
        "jobs",
        jobs);
  }
}
