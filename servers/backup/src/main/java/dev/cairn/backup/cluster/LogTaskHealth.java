package dev.cairn.backup.cluster;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.channel.Deadline;
import dev.cairn.rpc.placement.LogTaskState;
import dev.cairn.rpc.placement.PdClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import kvproto.cairnpb.LogStoreStatus;
import kvproto.cairnpb.LogTaskStatusResponse;
import kvproto.metapb.Store;

/// Whether the cluster's changes reach the log backup, and if not, why.
///
/// @param stores all stores, by id
/// @param now a timestamp from after `status`
/// @param state one of [LogTaskState]
/// @param problems empty if and only if the state is [LogTaskState#RUNNING]
public record LogTaskHealth(
    LogTaskStatusResponse status,
    List<Store> stores,
    long now,
    String state,
    List<String> problems) {

  /// Empty if there is no task. A new PD leader has no reports at first, so this waits for the
  /// connection's timeout while one that matters is absent.
  public static Optional<LogTaskHealth> read(ClusterConnection cluster, Clock clock) {
    var admin = new LogTaskAdmin(cluster.pd());
    var deadline = Deadline.in(cluster.timeout(), clock);
    var status = admin.status();
    if (!status.hasTask()) {
      return Optional.empty();
    }
    var stores = new ArrayList<>(PdClient.await(cluster.pd().stores(false)));
    stores.sort(Comparator.comparingLong(Store::getId));
    var needed = neededStores(admin, status, stores);
    while (status.hasTask()
        && !status.getTask().getPaused()
        && !hasReports(status, needed)
        && !deadline.expired()) {
      StoreFlushCall.pause();
      status = admin.status();
    }
    return status.hasTask()
        ? Optional.of(of(status, stores, needed, PdClient.await(cluster.pd().timestamp())))
        : Optional.empty();
  }

  /// All stores but those that do not report and are known to lead no Region.
  private static List<Long> neededStores(
      LogTaskAdmin admin, LogTaskStatusResponse status, List<Store> stores) {
    var all = stores.stream().map(Store::getId).toList();
    var leading =
        all.stream().allMatch(id -> isReporting(status, id))
            ? Set.copyOf(all)
            : admin.leadingStores();
    return leading.contains(0L) ? all : all.stream().filter(leading::contains).toList();
  }

  private static boolean hasReports(LogTaskStatusResponse status, List<Long> stores) {
    return status.getStoresList().stream()
        .map(LogStoreStatus::getStoreId)
        .toList()
        .containsAll(stores);
  }

  private static boolean isReporting(LogTaskStatusResponse status, long store) {
    return status.getStoresList().stream()
        .anyMatch(report -> report.getStoreId() == store && !LogTaskState.isSilent(report));
  }

  private static LogTaskHealth of(
      LogTaskStatusResponse status, List<Store> stores, List<Long> needed, long now) {
    var task = status.getTask();
    var state = LogTaskState.of(task, status.getStoresList());
    if (task.getPaused()) {
      var problem =
          task.getError().isEmpty()
              ? "no changes are backed up until `cairn log resume`"
              : task.getError();
      return new LogTaskHealth(status, stores, now, state, List.of(problem));
    }
    var problems = new ArrayList<String>();
    status.getStoresList().stream()
        .filter(report -> !LogTaskState.isSilent(report) && !LogTaskState.problem(report).isEmpty())
        .forEach(report ->
            problems.add("store " + report.getStoreId() + ": " + LogTaskState.problem(report)));
    needed.stream()
        .filter(store -> !isReporting(status, store))
        .forEach(store ->
            problems.add(
                "store " + store + " does not report, and no other is known to lead its Regions"));
    long lag = Timestamps.physicalMillis(now) - Timestamps.physicalMillis(task.getCheckpoint());
    if (problems.isEmpty() && LogTaskState.isLagging(task, lag)) {
      problems.add(
          "the checkpoint is overdue; an open transaction, a running scan or a Region without a leader holds it");
    }
    boolean isStalled = state.equals(LogTaskState.RUNNING) && !problems.isEmpty();
    return new LogTaskHealth(
        status, stores, now, isStalled ? LogTaskState.STALLED : state, problems);
  }
}
