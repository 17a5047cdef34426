package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.schedule.hot.HotRegion;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The latest samples of hot peers in this leader term, for `GET /hotspot/regions/history`. The
/// request's body may have `start_time` and `end_time` in Unix milliseconds, and the lists of
/// [#FILTERS]. Thread-safe.
final class HotRegionHistory {
  private static final int SAMPLES_MAX = 10_000;

  /// A Region's update time is computed from two clocks, and so varies a little between readings.
  private static final long JITTER_MILLIS = 100;

  /// For each list in a request, the field of a sample that must be in it.
  private static final Map<String, String> FILTERS =
      Map.of(
          "region_ids",
          "region_id",
          "store_ids",
          "store_id",
          "peer_ids",
          "peer_id",
          "is_learners",
          "is_learner",
          "is_leaders",
          "is_leader",
          "hot_region_type",
          "hot_region_type");

  private final Deque<Sample> samples = new ArrayDeque<>();

  private record Sample(HotRegion hot, Peer peer, HotspotRoutes.FlowKind kind) {
    ObjectNode toJson() {
      var range = hot.region().region().range();
      return JsonNodeFactory.instance
          .objectNode()
          .put("update_time", hot.updatedMillis())
          .put("region_id", hot.region().id())
          .put("store_id", peer.store())
          .put("peer_id", peer.id())
          .put("is_leader", hot.region().isLeader(peer))
          .put("is_learner", peer.isLearner())
          .put("hot_region_type", kind.name().toLowerCase(Locale.ROOT))
          .put("hot_degree", hot.periods())
          .put("flow_bytes", kind.bytes(hot.rates()))
          .put("key_rate", kind.keys(hot.rates()))
          .put("query_rate", 0)
          .put("start_key", ApiJson.hex(range.start()))
          .put("end_key", ApiJson.hex(range.end()));
    }
  }

  /// Adds the Regions whose rates are newer than the last sample.
  synchronized void add(List<HotRegion> regions) {
    long lastMillis = samples.isEmpty() ? 0 : samples.getLast().hot.updatedMillis();
    regions.stream()
        .filter(hot -> hot.updatedMillis() > lastMillis + JITTER_MILLIS)
        .sorted(Comparator.comparingLong(HotRegion::updatedMillis))
        .forEach(this::addPeers);
    while (samples.size() > SAMPLES_MAX) {
      samples.removeFirst();
    }
  }

  private void addPeers(HotRegion hot) {
    for (var kind : HotspotRoutes.FlowKind.values()) {
      for (var peer : hot.region().region().peers()) {
        if (kind.isHot(hot.rates()) && kind.countsFor(hot, peer)) {
          samples.add(new Sample(hot, peer, kind));
        }
      }
    }
  }

  synchronized ObjectNode search(JsonNode request) {
    long start = request.path("start_time").asLong();
    long end = request.path("end_time").asLong(Long.MAX_VALUE);
    var found =
        samples.stream()
            .filter(
                sample -> sample.hot.updatedMillis() >= start && sample.hot.updatedMillis() <= end)
            .map(Sample::toJson);
    for (var filter : FILTERS.entrySet()) {
      var wanted =
          request
              .path(filter.getKey())
              .valueStream()
              .map(JsonNode::asText)
              .collect(Collectors.toSet());
      found =
          found.filter(
              json -> wanted.isEmpty() || wanted.contains(json.path(filter.getValue()).asText()));
    }
    var out = JsonNodeFactory.instance.objectNode();
    out.putArray("history_hot_region").addAll(found.toList());
    return out;
  }
}
