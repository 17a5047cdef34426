package dev.cairn.pd.health;

import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.config.HealthConfig;
import dev.cairn.pd.config.Trigger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Detects stores whose load has stayed above a [Trigger] for its duration.
///
/// Not thread-safe.
final class OverloadDetector {
  private final Map<Long, ExceededSince> stores = new HashMap<>();

  /// When each metric rose above its trigger, in milliseconds; 0 if it is not above.
  private record ExceededSince(long write, long cpu, long memory) {}

  void retainStores(Set<Long> all) {
    stores.keySet().retainAll(all);
  }

  void recordLoad(long store, StoreLoad load, HealthConfig config, long nowMillis) {
    var before = stores.getOrDefault(store, new ExceededSince(0, 0, 0));
    stores.put(
        store,
        new ExceededSince(
            exceededSince(before.write, load.writeMillis(), config.writeLatency(), nowMillis),
            exceededSince(before.cpu, load.cpuPercent(), config.cpu(), nowMillis),
            exceededSince(before.memory, load.memoryPercent(), config.memory(), nowMillis)));
  }

  private static long exceededSince(long before, long value, Trigger trigger, long now) {
    if (!trigger.enable() || value <= trigger.above()) {
      return 0;
    }
    return before == 0 ? now : before;
  }

  /// The reasons why the store is overloaded; empty if it is not.
  List<String> reasons(long store, HealthConfig config, long nowMillis) {
    var since = stores.get(store);
    var out = new ArrayList<String>();
    if (since != null) {
      addReason(out, since.write, config.writeLatency(), nowMillis, "writes take more than %d ms");
      out.addAll(cpuReasons(store, config, nowMillis));
      addReason(
          out,
          since.memory,
          config.memory(),
          nowMillis,
          "its machine's memory is at more than %d %%");
    }
    return out;
  }

  /// The one of the reasons, if any, that is about the CPU, which other processes may be using.
  List<String> cpuReasons(long store, HealthConfig config, long nowMillis) {
    var since = stores.get(store);
    var out = new ArrayList<String>();
    addReason(
        out,
        since == null ? 0 : since.cpu,
        config.cpu(),
        nowMillis,
        "its machine's CPU is at more than %d %%");
    return out;
  }

  private static void addReason(
      List<String> out, long since, Trigger trigger, long now, String format) {
    var lasted = Duration.ofMillis(now - since);
    if (since != 0 && lasted.compareTo(trigger.duration()) >= 0) {
      out.add((format + ", for %d s").formatted(trigger.above(), lasted.toSeconds()));
    }
  }
}
