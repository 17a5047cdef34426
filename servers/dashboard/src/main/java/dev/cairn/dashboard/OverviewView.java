package dev.cairn.dashboard;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.tolerance.FaultTolerance;
import dev.cairn.pd.tolerance.FaultToleranceMonitor;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import kvproto.cairnpb.FenceInfo;
import org.jspecify.annotations.Nullable;

/// The verdict on the whole cluster, with its reasons and the totals.
record OverviewView(
    TopologyView topology,
    RegionCensusCache census,
    BackupView backup,
    LeaderState leader,
    FeedsView feeds,
    FaultToleranceMonitor tolerance,
    Overloads overloads,
    ClientsView clients)
    implements DashboardView {

  /// @param leaderlessOnAStore the most Regions for which one store knows no leader. Stores notice
  ///   a failure some seconds before PD does.
  record Overview(
      String verdict,
      List<Verdict.Reason> reasons,
      Nodes stores,
      Nodes pds,
      RegionCensus.Counts regions,
      int leaderlessOnAStore,
      Capacity capacity,
      List<Fence> writeFences,
      FaultTolerance faultTolerance,
      ScheduleJson backupSchedule) {}

  /// @param keyspace null for the whole cluster
  /// @param keyspaceName null for the whole cluster
  record Fence(
      @Nullable Integer keyspace,
      @Nullable String keyspaceName,
      String reason,
      boolean refusesReads) {
    static final String STANDBY = "standby";

    static Fence of(FenceInfo fence, Keyspaces keyspaces) {
      return new Fence(
          fence.hasKeyspaceId() ? fence.getKeyspaceId() : null,
          fence.hasKeyspaceId() ? keyspaces.name(fence.getKeyspaceId()) : null,
          fence.getReason() == FenceInfo.Reason.STANDBY ? STANDBY : "cut-over",
          fence.getLastTs() != 0);
    }
  }

  record Nodes(long total, long healthy) {}

  /// The sums over the stores that respond, with a shared disk counted once; null if none has
  /// reported its disk.
  record Capacity(@Nullable Long total, @Nullable Long available, @Nullable Long used) {}

  @Override
  public Overview answer(ViewRequest request) {
    var nodes = topology.answer(request);
    var stores =
        nodes.stores().stream()
            .filter(store -> !store.hasState(StoreInfo.Condition.TOMBSTONE))
            .toList();
    var regions = census.get().counts();
    var backups = backup.answer(request);
    var fences =
        leader.writeFences().get().getFencesList().stream()
            .map(fence -> Fence.of(fence, leader.keyspaces()))
            .toList();
    var verdict =
        new Verdict(
            fences,
            nodes.pds(),
            stores,
            regions,
            new Verdict.Copies(backups, feeds.answer(request).standbys()),
            overloads.among(stores),
            clients.blockingTransactions());
    return new Overview(
        verdict.label(),
        verdict.reasons(),
        new Nodes(
            stores.size(),
            stores.stream().filter(store -> store.health().equals(StoreJson.HEALTHY)).count()),
        new Nodes(
            nodes.pds().size(), nodes.pds().stream().filter(TopologyView.Pd::healthy).count()),
        regions,
        stores.stream().mapToInt(store -> store.readiness().leaderless()).max().orElse(0),
        new Capacity(
            sum(onePerDisk(stores), StoreJson::capacity),
            sum(onePerDisk(stores), StoreJson::available),
            sum(stores, StoreJson::used)),
        fences,
        tolerance.get(),
        backups.schedule());
  }

  private static List<StoreJson> onePerDisk(List<StoreJson> stores) {
    var disks = new HashSet<String>();
    return stores.stream()
        .filter(store -> !store.health().equals(StoreJson.UNHEALTHY))
        .filter(store -> store.disk().isEmpty() || disks.add(store.disk()))
        .toList();
  }

  private static @Nullable Long sum(
      List<StoreJson> stores, Function<StoreJson, @Nullable Long> bytes) {
    Long sum = null;
    for (var store : stores) {
      var value = bytes.apply(store);
      if (value != null && !store.health().equals(StoreJson.UNHEALTHY)) {
        sum = sum == null ? value : sum + value;
      }
    }
    return sum;
  }
}
