package dev.cairn.pd.metadata.recovery;

import com.google.common.base.Joiner;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Region;
import dev.cairn.net.recovery.RecoveryRequest;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/// What is known of one cluster, and whether that is enough to serve it again. Immutable.
final class Evidence {
  /// A timestamp cannot be taken back, so one that is further ahead needs the operator's consent.
  private static final Duration AHEAD_MAX = Duration.ofDays(1);

  private final RecoveryRequest request;
  private final MetaView base;
  private final List<DecodedSurvey> reports;
  private final NewestRegions regions;

  /// `base` is the older metadata: a file's, a surviving member's, or none.
  Evidence(RecoveryRequest request, MetaView base, List<DecodedSurvey> reports) {
    this.request = request;
    this.base = base;
    this.reports = List.copyOf(reports);
    var replicas = new ArrayList<Region>();
    reports.forEach(report -> replicas.addAll(report.regions()));
    for (var entry : base.range(MetaKeys.REGIONS, Integer.MAX_VALUE)) {
      replicas.add(MetapbCodec.decodeRegion(entry.key(), entry.value()));
    }
    this.regions = new NewestRegions(replicas);
  }

  RecoveryRequest request() {
    return request;
  }

  List<DecodedSurvey> reports() {
    return reports;
  }

  NewestRegions regions() {
    return regions;
  }

  /// The highest value in any survey, or 0.
  long highest(ToLongFunction<StoreSurvey> value) {
    return reports.stream().map(DecodedSurvey::survey).mapToLong(value).max().orElse(0);
  }

  long highestTimestamp() {
    return Math.max(request.timestamp(), highest(StoreSurvey::highestTimestamp));
  }

  GcSafePoints safePoints() {
    return reports.stream()
        .map(DecodedSurvey::survey)
        .map(survey -> new GcSafePoints(survey.safePoint(), survey.keyspaceSafePoints()))
        .reduce(GcSafePoints.NONE, GcSafePoints::merge);
  }

  /// The stores that the operator has declared gone, except for those that reported.
  SortedSet<Long> goneStores() {
    var gone = new TreeSet<>(request.goneStores());
    reports.forEach(report -> gone.remove(report.survey().store()));
    return gone;
  }

  /// Why the cluster cannot be served yet. `contacts` are the stores that have polled.
  List<String> obstacles(Set<Long> contacts, long nowMillis) {
    var obstacles = new ArrayList<String>();
    var missing = missingStores(contacts);
    var gaps = regions.gaps();
    if (!missing.isEmpty()) {
      var gone = goneStores();
      gone.addAll(missing);
      obstacles.add(
          "stores %s have not reported: start them, or name their directories with --store-dirs; if they will never return, add --gone-stores %s"
              .formatted(Joiner.on(',').join(missing), Joiner.on(',').join(gone)));
    } else if (reports.isEmpty()) {
      obstacles.add(ClusterRecovery.NO_STORE);
    } else if (!gaps.isEmpty() && !request.allowMissingRanges()) {
      obstacles.add(
          "no store has reported a Region for %d key ranges, such as %s: start the other stores; if all replicas are lost, add --allow-missing-ranges"
              .formatted(gaps.size(), gaps.getFirst()));
    }
    long expected = Math.max(nowMillis, MetaNumberCodec.read(base, MetaKeys.TSO_BOUND, 0));
    var ahead = Duration.ofMillis(Timestamps.physicalMillis(highestTimestamp()) - expected);
    if (ahead.compareTo(AHEAD_MAX) > 0 && !request.allowFutureTimestamp()) {
      obstacles.add(
          "timestamp %s is %d hours ahead of PD's clock: correct the clock, or add --allow-future-timestamp to continue from there"
              .formatted(DecodedSurvey.describe(highestTimestamp()), ahead.toHours()));
    }
    long level = highest(StoreSurvey::formatLevel);
    if (level > FormatLevel.SUPPORTED.number()) {
      obstacles.add(
          "the stores are at format level %d, but this PD supports %s: run a newer PD"
              .formatted(level, FormatLevel.SUPPORTED));
    }
    return obstacles;
  }

  private SortedSet<Long> missingStores(Set<Long> contacts) {
    var missing =
        regions.stores(reports.stream().flatMap(each -> each.formerRegions().stream()).toList());
    missing.addAll(contacts);
    reports.forEach(report -> missing.remove(report.survey().store()));
    missing.removeAll(request.goneStores());
    missing.removeIf(this::wasRemoved);
    return missing;
  }

  private boolean wasRemoved(long store) {
    byte[] stored = base.get(MetaKeys.store(store));
    if (stored == null) {
      return base.get(MetaKeys.purgedStore(store)) != null;
    }
    var known = MetapbCodec.decodeStore(MetaKeys.store(store), stored);
    return known.state() == StoreMeta.State.TOMBSTONE || known.physicallyDestroyed();
  }
}
