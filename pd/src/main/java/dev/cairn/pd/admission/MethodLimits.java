package dev.cairn.pd.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the configured per-method gRPC limits; there are none by default. Thread-safe.
///
/// ```
/// setting grpc-rate-limit/"enable"    -> "true" | "false"
/// setting grpc-rate-limit/of-METHOD   -> qps(8, a double) concurrency(8)
/// ```
public final class MethodLimits {
  private static final Logger log = LoggerFactory.getLogger(MethodLimits.class);
  private static final String GROUP = "grpc-rate-limit";
  private static final String ENABLE = "enable";
  private static final String OF = "of-";

  private final MetaStore meta;
  private final Clock clock;
  private final Set<String> methods;
  private volatile boolean enabled = true;
  private volatile Map<String, MethodGate> gates = Map.of();

  /// Loads the limits of the given methods from `meta`.
  public MethodLimits(MetaStore meta, Clock clock, Set<String> methods) {
    this.meta = meta;
    this.clock = clock;
    this.methods = Set.copyOf(methods);
    var kept = new TreeMap<String, MethodGate>();
    for (String method : this.methods) {
      byte[] limit = meta.get(MetaKeys.setting(GROUP, OF + method));
      if (limit != null) {
        var numbers = ByteBuffer.wrap(limit);
        kept.put(
            method, new MethodGate(new MethodLimit(numbers.getDouble(), numbers.getLong()), clock));
      }
    }
    gates = Map.copyOf(kept);
    byte[] switched = meta.get(MetaKeys.setting(GROUP, ENABLE));
    enabled = switched == null || Boolean.parseBoolean(new String(switched, UTF_8));
  }

  /// The method's limiter, or null if it is unlimited or limits are disabled.
  public @Nullable MethodGate gate(String method) {
    return enabled ? gates.get(method) : null;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// Enables or disables all limits. Durable on return.
  public synchronized void enable(boolean on) {
    meta.apply(
        new MetaBatch().put(MetaKeys.setting(GROUP, ENABLE), String.valueOf(on).getBytes(UTF_8)));
    enabled = on;
    log.atInfo().addKeyValue("enabled", on).log("gRPC rate limiting toggled");
  }

  /// All limits, by method.
  public Map<String, MethodLimit> all() {
    var all = new TreeMap<String, MethodLimit>();
    gates.forEach((method, gate) -> all.put(method, gate.limit()));
    return all;
  }

  public boolean knows(String method) {
    return methods.contains(method);
  }

  /// Sets a method's limit. Durable on return.
  public synchronized void limit(String method, MethodLimit limit) {
    if (!knows(method)) {
      throw new IllegalArgumentException("unknown method '" + method + "'");
    }
    var next = new TreeMap<>(gates);
    var batch = new MetaBatch();
    var key = MetaKeys.setting(GROUP, OF + method);
    if (limit.equals(MethodLimit.NONE)) {
      next.remove(method);
      batch.delete(key);
    } else {
      next.put(method, new MethodGate(limit, clock));
      var value = ByteBuffer.allocate(Double.BYTES + Long.BYTES);
      batch.put(key, value.putDouble(limit.perSecond()).putLong(limit.underWay()).array());
    }
    meta.apply(batch);
    gates = Map.copyOf(next);
    log.atInfo()
        .addKeyValue("method", method)
        .addKeyValue("limit", limit)
        .log("gRPC method limit updated");
  }
}
