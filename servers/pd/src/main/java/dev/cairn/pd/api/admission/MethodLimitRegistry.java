package dev.cairn.pd.api.admission;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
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
public final class MethodLimitRegistry {
  private static final Logger log = LoggerFactory.getLogger(MethodLimitRegistry.class);
  private static final String GROUP = "grpc-rate-limit";
  private static final String ENABLE = "enable";
  private static final String METHOD_PREFIX = "of-";

  private final MetaStore meta;
  private final Clock clock;
  private final Set<String> methods;
  private volatile boolean enabled = true;
  private volatile Map<String, MethodLimiter> limiters = Map.of();

  /// Loads the limits of the given methods from `meta`.
  public MethodLimitRegistry(MetaStore meta, Clock clock, Set<String> methods) {
    this.meta = meta;
    this.clock = clock;
    this.methods = Set.copyOf(methods);
    var loaded = new TreeMap<String, MethodLimiter>();
    for (String method : this.methods) {
      byte[] limit = meta.get(MetaKeys.setting(GROUP, METHOD_PREFIX + method));
      if (limit != null) {
        var buffer = ByteBuffer.wrap(limit);
        loaded.put(
            method,
            new MethodLimiter(new MethodLimit(buffer.getDouble(), buffer.getLong()), clock));
      }
    }
    limiters = Map.copyOf(loaded);
    byte[] storedEnabled = meta.get(MetaKeys.setting(GROUP, ENABLE));
    enabled = storedEnabled == null || Boolean.parseBoolean(new String(storedEnabled, UTF_8));
  }

  /// The method's limiter, or null if it is unlimited or limits are disabled.
  public @Nullable MethodLimiter limiter(String method) {
    return enabled ? limiters.get(method) : null;
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// Enables or disables all limits. Durable on return.
  public synchronized void setEnabled(boolean on) {
    meta.apply(
        new MetaBatch().put(MetaKeys.setting(GROUP, ENABLE), String.valueOf(on).getBytes(UTF_8)));
    enabled = on;
    log.atInfo().addKeyValue("enabled", on).log("gRPC rate limiting toggled");
  }

  /// All limits, by method.
  public Map<String, MethodLimit> all() {
    var all = new TreeMap<String, MethodLimit>();
    limiters.forEach((method, limiter) -> all.put(method, limiter.limit()));
    return all;
  }

  public boolean hasMethod(String method) {
    return methods.contains(method);
  }

  /// Sets a method's limit. Durable on return.
  public synchronized void setLimit(String method, MethodLimit limit) {
    checkArgument(hasMethod(method), "unknown method '%s'", method);
    var next = new TreeMap<>(limiters);
    var batch = new MetaBatch();
    var key = MetaKeys.setting(GROUP, METHOD_PREFIX + method);
    if (limit.equals(MethodLimit.NONE)) {
      next.remove(method);
      batch.delete(key);
    } else {
      next.put(method, new MethodLimiter(limit, clock));
      var value = ByteBuffer.allocate(Double.BYTES + Long.BYTES);
      batch.put(key, value.putDouble(limit.qps()).putLong(limit.concurrency()).array());
    }
    meta.apply(batch);
    limiters = Map.copyOf(next);
    log.atInfo()
        .addKeyValue("method", method)
        .addKeyValue("limit", limit)
        .log("gRPC method limit updated");
  }
}
