package dev.cairn.sim.fault;

import dev.cairn.sim.runtime.SeededRandom;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The fault kinds of a run, each with its mean interval in nanoseconds.
public record FaultPlan(Map<FaultKind, Long> meanNanos) {
  private static final double PICK_PROBABILITY = 0.3;
  private static final long MEAN_MIN_NANOS = 1_000_000_000L;
  private static final long MEAN_MAX_NANOS = 20_000_000_000L;

  /// A flipped bit destroys a replica whenever it is detected. No other fault may have destroyed
  /// one by then, and no conf change may be in progress.
  private static final Set<FaultKind> NOT_WITH_BIT_FLIP =
      Set.of(
          FaultKind.WIPE,
          FaultKind.OFFLINE,
          FaultKind.MEMBERSHIP,
          FaultKind.REPLICAS,
          FaultKind.SHUFFLE,
          FaultKind.IO_HANG);

  /// Faults that cause only planned leader changes.
  private static final Set<FaultKind> GRACEFUL =
      Set.of(FaultKind.TRANSFER, FaultKind.SPLIT, FaultKind.SPLIT_WISH, FaultKind.CHECKSUM);

  /// Faults that leave the other stores and the links between them healthy while a disk hangs.
  private static final Set<FaultKind> WITH_HANG_LIVENESS =
      Set.of(
          FaultKind.IO_HANG,
          FaultKind.TRANSFER,
          FaultKind.SPLIT,
          FaultKind.SPLIT_WISH,
          FaultKind.MERGE,
          FaultKind.MEMBERSHIP,
          FaultKind.SCATTER,
          FaultKind.SHUFFLE,
          FaultKind.CHECKSUM,
          FaultKind.DUPLICATE,
          FaultKind.DRIFT,
          FaultKind.WALL_CLOCK,
          FaultKind.PD_KILL,
          FaultKind.PD_POWER,
          FaultKind.PD_CUT);

  public FaultPlan {
    meanNanos = meanNanos.isEmpty() ? Map.of() : new EnumMap<>(meanNanos);
  }

  /// A random subset of the default kinds at random rates; occasionally empty.
  public static FaultPlan random(SeededRandom random) {
    var picked = new EnumMap<FaultKind, Long>(FaultKind.class);
    boolean faultFree = random.nextBoolean(0.02);
    for (var kind : FaultKind.values()) {
      boolean wanted = random.nextBoolean(PICK_PROBABILITY);
      long mean = random.logUniform(MEAN_MIN_NANOS, MEAN_MAX_NANOS);
      if (wanted && !faultFree && kind.isOnByDefault()) {
        picked.put(kind, mean);
      }
    }
    if (picked.containsKey(FaultKind.IO_HANG) && random.nextBoolean(0.6)) {
      picked.keySet().retainAll(WITH_HANG_LIVENESS);
    }
    if (picked.containsKey(FaultKind.BIT_FLIP)) {
      picked.keySet().removeAll(NOT_WITH_BIT_FLIP);
    }
    return new FaultPlan(picked);
  }

  /// Whether all leader changes under this plan are planned ones.
  public boolean isGraceful() {
    return GRACEFUL.containsAll(meanNanos.keySet());
  }

  /// Whether the members may have any timers. The checks for planned leader changes and for a
  /// deadline during a disk hang presume common ones.
  public boolean allowsMixedTimers() {
    return !isGraceful() && !(meanNanos.containsKey(FaultKind.IO_HANG) && checksHangLiveness());
  }

  /// Whether Regions must keep serving during [FaultKind#IO_HANG].
  boolean checksHangLiveness() {
    return WITH_HANG_LIVENESS.containsAll(meanNanos.keySet());
  }

  /// All default kinds that are compatible with each other.
  public static Set<FaultKind> all() {
    var all = EnumSet.allOf(FaultKind.class);
    all.removeIf(kind -> !kind.isOnByDefault() || kind == FaultKind.BIT_FLIP);
    return all;
  }

  /// Returns `kinds`, or throws [IllegalArgumentException] if together they could destroy more
  /// replicas than a cluster survives.
  public static Set<FaultKind> requireCompatible(Set<FaultKind> kinds) {
    if (kinds.contains(FaultKind.BIT_FLIP) && !Collections.disjoint(kinds, NOT_WITH_BIT_FLIP)) {
      throw new IllegalArgumentException(
          "bit-flip costs a replica and cannot be combined with wipe, offline, membership,"
              + " replicas, shuffle or io-hang");
    }
    return kinds;
  }

  /// Exactly these kinds, which must be compatible, at random rates.
  public static FaultPlan of(Set<FaultKind> kinds, SeededRandom random) {
    requireCompatible(kinds);
    var picked = new EnumMap<FaultKind, Long>(FaultKind.class);
    for (var kind : FaultKind.values()) {
      long mean = random.logUniform(MEAN_MIN_NANOS, MEAN_MAX_NANOS);
      if (kinds.contains(kind)) {
        picked.put(kind, mean);
      }
    }
    return new FaultPlan(picked);
  }

  /// The kinds, in declaration order.
  public List<FaultKind> kinds() {
    return List.copyOf(meanNanos.keySet());
  }
}
