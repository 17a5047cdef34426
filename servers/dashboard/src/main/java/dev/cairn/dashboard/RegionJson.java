package dev.cairn.dashboard;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.operator.OperatorProgress;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Region as the dashboard shows it.
///
/// @param size approximate; like `keys`, null until the Region has reported
/// @param leaderStore null if the Region has no live leader
/// @param match whether this is the Region that was searched for
record RegionJson(
    String id,
    KeyJson start,
    KeyJson end,
    long version,
    long confVer,
    @Nullable Long size,
    @Nullable Long keys,
    @Nullable String leaderStore,
    List<String> problems,
    List<PeerJson> peers,
    @Nullable OperatorJson operator,
    boolean match) {

  /// @param downSeconds null unless it is known for how long the peer has been down
  record PeerJson(
      String id,
      String store,
      String role,
      boolean leader,
      String state,
      @Nullable Long downSeconds) {}

  /// @param stepIndex the number of steps that are done
  record OperatorJson(
      String name, String kind, String step, int stepIndex, int steps, long seconds) {}

  /// Converts the Regions of one response.
  record Converter(PlacementDriver driver, RegionDiagnosis diagnosis, ViewRequest request) {
    RegionJson convert(RegionInfo info, boolean match) {
      var region = info.region();
      var leader = diagnosis.liveLeader(info);
      var bounds = request.keys(List.of(region.range().start(), region.range().end()));
      return new RegionJson(
          Long.toUnsignedString(info.id()),
          bounds.getFirst(),
          bounds.getLast(),
          region.epoch().version(),
          region.epoch().confVer(),
          info.isReported() ? info.traffic().approximateSize() : null,
          info.isReported() ? info.traffic().approximateKeys() : null,
          leader == null ? null : Long.toUnsignedString(leader.store()),
          Stream.of(RegionProblem.values())
              .filter(problem -> diagnosis.has(info, problem))
              .map(RegionProblem::label)
              .toList(),
          region.peers().stream()
              .map(peer -> peer(info, peer, leader != null && leader.id() == peer.id()))
              .toList(),
          operator(info.id()),
          match);
    }

    private PeerJson peer(RegionInfo info, Peer peer, boolean isLeader) {
      boolean isDown = diagnosis.isDown(info, peer);
      var stateIfUp = info.isPending(peer) ? "pending" : "ok";
      return new PeerJson(
          Long.toUnsignedString(peer.id()),
          Long.toUnsignedString(peer.store()),
          peer.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
          isLeader,
          isDown ? "down" : stateIfUp,
          isDown ? downSeconds(info, peer) : null);
    }

    private @Nullable Long downSeconds(RegionInfo info, Peer peer) {
      var store = driver.store(peer.store());
      if (store != null && store.heartbeatSeen() && !diagnosis.liveStores().contains(store.id())) {
        return TimeUnit.MILLISECONDS.toSeconds(store.millisSinceHeartbeat());
      }
      return info.downPeers().stream()
          .filter(down -> down.peer().id() == peer.id())
          .map(RegionInfo.DownPeer::seconds)
          .findFirst()
          .orElse(null);
    }

    private @Nullable OperatorJson operator(long region) {
      return driver
          .inspect(scheduling -> scheduling.operators().progress(region))
          .map(this::operator)
          .orElse(null);
    }

    private OperatorJson operator(OperatorProgress progress) {
      var operator = progress.operator();
      var step = operator.steps().get(Math.min(progress.stepsDone(), operator.steps().size() - 1));
      return new OperatorJson(
          operator.description(),
          operator.kind().text(),
          // A split's own description quotes a key.
          step instanceof OperatorStep.Split ? "split" : step.toString(),
          progress.stepsDone(),
          operator.steps().size(),
          progress.elapsed().toSeconds());
    }
  }
}
