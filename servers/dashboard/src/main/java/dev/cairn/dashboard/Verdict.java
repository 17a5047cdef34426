package dev.cairn.dashboard;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.rpc.placement.LogTaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Judges the cluster, for the dashboard and for `cairn status`. The first row that applies is the
/// verdict.
///
/// | verdict | when |
/// |---|---|
/// | unavailable | a Region has no leader |
/// | starting | the PD leader has not heard from more than a tenth of the Regions, or there are none |
/// | degraded | there is a warning other than a fence |
/// | starting | the PD leader has not heard from some Region or store |
/// | fenced | a write fence covers the cluster or a keyspace |
/// | healthy | otherwise |
final class Verdict {
  private static final String CRITICAL = "critical";
  private static final String FENCE = "write fence";
  private static final String WARNING = "warning";
  private static final String INFO = "info";
  private static final List<String> SEVERITIES = List.of(CRITICAL, FENCE, WARNING, INFO);

  /// Further reasons of one severity on one page are only counted.
  private static final int REASONS_PER_GROUP_MAX = 5;

  private static final Duration PAST_FAILURE_SHOWN = Duration.ofDays(1);

  private final List<Reason> reasons = new ArrayList<>();
  private final RegionCensus.Counts regions;
  private boolean awaitsStores;

  /// @param page the dashboard page with the details; empty if there is none
  /// @param filter the filter for the Regions page, if any
  record Reason(String severity, String text, String page, @Nullable String filter) {}

  /// What keeps copies of the data.
  record Copies(BackupView.Backup backup, List<FeedsView.Standby> standbys) {}

  /// `stores` has no tombstones.
  Verdict(
      List<OverviewView.Fence> fences,
      List<TopologyView.Pd> pds,
      List<StoreJson> stores,
      RegionCensus.Counts regions,
      Copies copies,
      List<Overloads.Overload> overloads,
      List<String> blockingTransactions) {
    this.regions = regions;
    fences.forEach(this::judgeFence);
    judgeRegions();
    pds.forEach(this::judgePd);
    stores.stream()
        .sorted(Comparator.comparing(store -> !store.health().equals(StoreJson.UNHEALTHY)))
        .forEach(this::judgeStore);
    overloads.forEach(
        each -> add(each.isSustained() ? WARNING : INFO, "requests", each.describe()));
    blockingTransactions.forEach(text -> add(WARNING, "clients", text));
    judgeUnknownReadiness(stores);
    var backup = copies.backup();
    judgeSchedule(backup.schedule());
    backup.logTasks().forEach(this::judgeLogTask);
    backup.gc().forEach(this::judgeGc);
    copies.standbys().forEach(this::judgeStandby);
  }

  String label() {
    if (has(CRITICAL)) {
      return "unavailable";
    }
    if (regions.total() == 0 || regions.unreported() > regions.total() / 10) {
      return "starting";
    }
    if (has(WARNING)) {
      return "degraded";
    }
    if (regions.unreported() > 0 || regions.gaps() > 0 || awaitsStores) {
      return "starting";
    }
    return has(FENCE) ? "fenced" : "healthy";
  }

  /// The reasons, most severe first.
  List<Reason> reasons() {
    var groups = new LinkedHashMap<List<String>, List<Reason>>();
    reasons.stream()
        .sorted(Comparator.comparingInt(reason -> SEVERITIES.indexOf(reason.severity)))
        .forEach(reason ->
            groups
                .computeIfAbsent(List.of(reason.severity, reason.page), _ -> new ArrayList<>())
                .add(reason));
    var shown = new ArrayList<Reason>();
    for (var group : groups.values()) {
      group.stream().limit(REASONS_PER_GROUP_MAX).forEach(shown::add);
      if (group.size() > REASONS_PER_GROUP_MAX) {
        var text = "And %d more".formatted(group.size() - REASONS_PER_GROUP_MAX);
        shown.add(new Reason(group.getFirst().severity, text, group.getFirst().page, null));
      }
    }
    return shown;
  }

  private boolean has(String severity) {
    return reasons.stream().anyMatch(reason -> reason.severity.equals(severity));
  }

  private void judgeFence(OverviewView.Fence fence) {
    var scope = fence.keyspaceName() == null ? "The cluster" : "Keyspace " + fence.keyspaceName();
    var remedy =
        fence.reason().equals(OverviewView.Fence.STANDBY)
            ? ", until 'cairn replicate --cut-over' makes it the primary"
            : "; its clients must use the new primary";
    var reads = fence.refusesReads() ? ", and also reads" : "";
    add(FENCE, "", scope + " refuses writes (" + fence.reason() + ")" + reads + remedy);
  }

  private void judgeStandby(FeedsView.Standby standby) {
    if (standby.lagging()) {
      var lag = Wording.duration(standby.lagMillis());
      add(WARNING, "feeds", "Standby " + standby.id() + " is " + lag + " behind");
    }
  }

  private void judgeRegions() {
    if (regions.total() == 0) {
      add(INFO, "topology", "No store has joined the cluster yet");
    }
    addRegions(
        CRITICAL,
        regions.withoutQuorum(),
        RegionProblem.LEADERLESS,
        "%s without a majority of live replicas");
    addRegions(
        CRITICAL,
        regions.leaderless() - regions.withoutQuorum(),
        RegionProblem.LEADERLESS,
        "%s without a leader");
    addRegions(
        WARNING,
        regions.underReplicated(),
        RegionProblem.UNDER_REPLICATED,
        "%s with a missing or unreachable replica");
    addRegions(
        INFO,
        regions.pendingPeer(),
        RegionProblem.PENDING,
        "%s with a replica that is catching up");
    if (regions.unreported() > 0) {
      add(
          INFO,
          "regions",
          "The PD leader has not heard from "
              + Wording.count(regions.unreported(), "Region")
              + " yet");
    }
    if (regions.gaps() > 0) {
      var ranges = Wording.count(regions.gaps(), "key range");
      add(INFO, "regions", "PD knows no Region for " + ranges + "; requests for those keys wait");
    }
  }

  private void addRegions(String severity, int count, RegionProblem problem, String template) {
    if (count > 0) {
      var text = template.replace("%s", Wording.count(count, "Region"));
      reasons.add(new Reason(severity, text, "regions", problem.label()));
    }
  }

  private void judgePd(TopologyView.Pd pd) {
    var name = "PD member " + (pd.name().isEmpty() ? pd.id() : pd.name());
    var failed = pd.readiness().failures();
    var warnings = pd.readiness().warnings();
    if (!pd.voter()) {
      add(INFO, "topology", name + " is joining and does not vote yet");
    } else if (!failed.isEmpty()) {
      add(WARNING, "topology", name + " is not ready (" + String.join("; ", failed) + ")");
    } else if (!pd.healthy()) {
      add(WARNING, "topology", name + " does not respond to the leader");
    } else if (!warnings.isEmpty()) {
      add(WARNING, "topology", name + " fails a check (" + String.join("; ", warnings) + ")");
    } else {
      mentionChecks(name, pd.readiness());
    }
  }

  private void judgeStore(StoreJson store) {
    var name = store.describe();
    if (store.awaitsFirstReport()) {
      awaitsStores = true;
      add(INFO, "topology", name + " has not reported to this PD leader yet");
    } else if (!store.health().equals(StoreJson.HEALTHY)) {
      add(
          WARNING,
          "topology",
          name + " is " + store.health() + ": " + String.join("; ", store.reasons()));
    } else if (store.evicted() != null) {
      add(INFO, "topology", name + " gets no leaders: " + store.evicted());
    }
    if (store.health().equals(StoreJson.HEALTHY)) {
      mentionChecks(name, store.readiness());
      store.notes().forEach(note -> add(INFO, "stores", name + " is healthy, but " + note));
    }
    if (store.hasState(StoreInfo.Condition.OFFLINE)) {
      add(
          INFO,
          "topology",
          name
              + " is being removed and has "
              + Wording.count(store.regions(), "replica")
              + " left");
    }
  }

  private void mentionChecks(String node, NodeReadiness readiness) {
    var notices = readiness.notices();
    if (!notices.isEmpty()) {
      var severity = readiness.leaderless() > 0 ? WARNING : INFO;
      add(severity, "topology", node + " fails a check (" + String.join("; ", notices) + ")");
    }
  }

  private void judgeUnknownReadiness(List<StoreJson> stores) {
    var unknown =
        stores.stream()
            .filter(store -> store.health().equals(StoreJson.HEALTHY))
            .filter(store -> store.readiness().ready() == null)
            .toList();
    if (!unknown.isEmpty()) {
      var first = unknown.getFirst();
      add(
          INFO,
          "topology",
          "The readiness of %s is unknown. %s: %s"
              .formatted(
                  Wording.count(unknown.size(), "store"),
                  first.describe(),
                  first.readiness().error()));
    }
  }

  private void judgeSchedule(ScheduleJson schedule) {
    schedule.problems().forEach(problem -> add(WARNING, "backup", "Backup schedule: " + problem));
    var failure = schedule.lastFailure();
    if (schedule.problems().isEmpty()
        && failure != null
        && failure.ageMillis() < PAST_FAILURE_SHOWN.toMillis()) {
      var ago = Wording.duration(failure.ageMillis());
      add(
          INFO,
          "backup",
          "The backup schedule works, but had a failure %s ago: %s"
              .formatted(ago, failure.message()));
    }
  }

  private void judgeLogTask(BackupView.LogTask task) {
    var name = "Log backup task " + task.name();
    if (task.error() != null) {
      add(WARNING, "backup", name + " has failed: " + task.error());
    } else if (task.state().equals(LogTaskState.FAILING)
        || task.state().equals(LogTaskState.STALLED)) {
      var stores = task.stores().stream().filter(store -> store.error() != null).toList();
      add(
          WARNING,
          "backup",
          name
              + " is "
              + task.state()
              + " on "
              + Wording.count(stores.size(), "store")
              + ": "
              + stores.getFirst().error());
    } else if (task.lagging()) {
      add(
          WARNING,
          "backup",
          name + " is " + task.state() + " and " + Wording.duration(task.lagMillis()) + " behind");
    } else if (task.state().equals(BackupView.PAUSED)) {
      add(INFO, "backup", name + " is paused");
    }
  }

  private void judgeGc(GcJson gc) {
    if (gc.stalled()) {
      var cause = gc.heldBy() == null ? "; see PD's log" : ": it is held by " + gc.heldBy();
      add(WARNING, "backup", "The GC safe point (" + gc.scope() + ") is stalled" + cause);
    }
  }

  private void add(String severity, String page, String text) {
    reasons.add(new Reason(severity, text, page, null));
  }
}
