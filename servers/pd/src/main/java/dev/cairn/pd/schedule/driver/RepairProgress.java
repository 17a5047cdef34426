package dev.cairn.pd.schedule.driver;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.StoreInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Follows how fast the replicas of dead stores are replaced. A new PD leader counts from its own
/// start. Not thread-safe.
public final class RepairProgress {
  private static final long SAMPLE_NANOS = Duration.ofSeconds(5).toNanos();

  /// The estimate uses the rate of the last five minutes.
  private static final int SAMPLES_MAX = 60;

  private final RaftCluster cluster;
  private final Clock clock;
  private final Map<Long, Repair> repairs = new HashMap<>();

  private record Sample(long nanos, int replicas) {}

  private record Repair(int replicasAtStart, ArrayDeque<Sample> samples) {}

  RepairProgress(RaftCluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  void tick() {
    var dead =
        cluster.stores().all().stream()
            .filter(store -> store.isLeaving() && !store.isLive())
            .map(StoreInfo::id)
            .toList();
    repairs.keySet().retainAll(dead);
    for (long store : dead) {
      var now = sample(store);
      var samples =
          repairs.computeIfAbsent(store, _ -> new Repair(now.replicas, new ArrayDeque<>())).samples;
      if (samples.isEmpty() || now.nanos - samples.getLast().nanos >= SAMPLE_NANOS) {
        samples.add(now);
      }
      if (samples.size() > SAMPLES_MAX) {
        samples.removeFirst();
      }
    }
  }

  /// The progress and the time left; empty unless the store is dead and still has replicas.
  public Optional<String> describe(long store) {
    var repair = repairs.get(store);
    var now = sample(store);
    if (repair == null || now.replicas == 0) {
      return Optional.empty();
    }
    int total = Math.max(repair.replicasAtStart, now.replicas);
    return Optional.of(
        "%d of its %d replicas are rebuilt on other stores; %s"
            .formatted(total - now.replicas, total, estimate(repair.samples.getFirst(), now)));
  }

  private static String estimate(Sample first, Sample now) {
    int rebuilt = first.replicas - now.replicas;
    if (rebuilt <= 0) {
      return "no recent progress, so the time left is unknown";
    }
    long minutes =
        Duration.ofNanos(now.nanos - first.nanos)
                .multipliedBy(now.replicas)
                .dividedBy(rebuilt)
                .toMinutes()
            + 1;
    return minutes < 60
        ? "about %d min left".formatted(minutes)
        : "about %d h %d min left".formatted(minutes / 60, minutes % 60);
  }

  private Sample sample(long store) {
    return new Sample(clock.monotonicNanos(), cluster.regions().storeTotals(store).peers());
  }
}
