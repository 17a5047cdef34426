package dev.cairn.dashboard;

import dev.cairn.pd.cluster.RegionInfo;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// All Regions at about one moment, in key order, with their problems. Immutable.
final class RegionCensus {
  private final List<RegionInfo> regions;
  private final RegionDiagnosis diagnosis;
  private final Map<RegionProblem, List<RegionInfo>> byProblem = new EnumMap<>(RegionProblem.class);
  private final Map<Long, Integer> leadersByStore = new HashMap<>();

  RegionCensus(List<RegionInfo> regions, RegionDiagnosis diagnosis) {
    this.regions = List.copyOf(regions);
    this.diagnosis = diagnosis;
    for (var info : regions) {
      var leader = diagnosis.liveLeader(info);
      if (leader != null) {
        leadersByStore.merge(leader.store(), 1, Integer::sum);
      }
    }
    for (var problem : RegionProblem.values()) {
      byProblem.put(
          problem, regions.stream().filter(info -> diagnosis.has(info, problem)).toList());
    }
  }

  /// @param withoutQuorum the leaderless Regions that cannot elect a leader
  /// @param unreported the Regions that a new PD leader has not heard from yet
  /// @param gaps the key ranges for which PD knows no Region
  record Counts(
      int total,
      int underReplicated,
      int leaderless,
      int withoutQuorum,
      int pendingPeer,
      int unreported,
      int gaps) {}

  List<RegionInfo> all() {
    return regions;
  }

  List<RegionInfo> with(RegionProblem problem) {
    return byProblem.getOrDefault(problem, List.of());
  }

  /// The Regions that the store leads. A dead store leads none, nor does one without a majority.
  int leadersOn(long store) {
    return leadersByStore.getOrDefault(store, 0);
  }

  RegionDiagnosis diagnosis() {
    return diagnosis;
  }

  Counts counts() {
    var leaderless = with(RegionProblem.LEADERLESS);
    return new Counts(
        regions.size(),
        with(RegionProblem.UNDER_REPLICATED).size(),
        leaderless.size(),
        (int) leaderless.stream().filter(info -> !diagnosis.hasQuorum(info)).count(),
        with(RegionProblem.PENDING).size(),
        with(RegionProblem.UNREPORTED).size(),
        RegionInfo.gaps(regions));
  }
}
