package dev.cairn.server.quota;

import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.cairnpb.Tenant;
import kvproto.cairnpb.TenantUsage;

/// The token bucket of one tenant on this store. A request may run once the balance is not
/// negative, whatever it costs, and later ones wait for its debt. Thread-safe.
final class TenantBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  /// For how long an unused rate is saved.
  private static final double BURST_SECONDS = 1;

  /// Waiting keeps a client at its rate, whereas clients back off for seconds after a rejection. A
  /// longer wait would run into their timeouts.
  private static final long WAIT_NANOS_MAX = 500_000_000;

  /// While requests are rejected often, there are enough to use the rate, and a queue only delays
  /// them. So a wait is at most this many times the time since the last rejection.
  private static final int WAIT_FACTOR = 10;

  /// The weight of the latest response in the moving average of their costs.
  private static final double SMOOTHING = 0.25;

  private final Tenant tenant;
  private final Map<String, Double> usualResponseUnits = new HashMap<>();
  private long rejectedNanos;
  private double rate;
  private double balance;
  private long refilledNanos;

  private double total;
  private double reportedTotal;
  private long reportedNanos;
  private boolean wasThrottled;

  TenantBucket(Tenant tenant, double rate, long nowNanos) {
    this.tenant = tenant;
    this.rate = rate;
    this.balance = rate * BURST_SECONDS;
    this.refilledNanos = nowNanos;
    this.reportedNanos = nowNanos;
    this.rejectedNanos = nowNanos - WAIT_NANOS_MAX;
  }

  /// Names the tenant in errors and metrics.
  String label() {
    if (!tenant.getFunction().isEmpty()) {
      return "function "
          + tenant.getFunction()
          + (tenant.hasName() ? " for certificate " + tenant.getName() : "");
    }
    return tenant.hasName()
        ? "certificate " + tenant.getName()
        : "keyspace " + tenant.getKeyspace();
  }

  synchronized void setRate(double unitsPerSecond, long nowNanos) {
    refill(nowNanos);
    rate = unitsPerSecond;
  }

  /// How long a request that arrives now has to wait.
  synchronized long waitNanos(long nowNanos) {
    refill(nowNanos);
    wasThrottled |= balance < 0;
    return (long) (Math.max(0, -balance) / rate * NANOS_PER_SECOND);
  }

  /// Whether a request may wait this long. If not, the caller must reject it.
  synchronized boolean allowsWait(long waitNanos, long nowNanos) {
    boolean allows =
        waitNanos <= Math.min(WAIT_NANOS_MAX, WAIT_FACTOR * (nowNanos - rejectedNanos));
    if (!allows) {
      rejectedNanos = nowNanos;
    }
    return allows;
  }

  /// Charges a request, and returns what must be given its response. The method's usual cost is
  /// taken in advance, or many large scans could start before the first is paid.
  synchronized Consumer<Message> charge(String method, double units, long nowNanos) {
    refill(nowNanos);
    double advance = usualResponseUnits.getOrDefault(method, 0.0);
    balance -= units + advance;

    return response -> {
      if (RequestUnits.isRedirect(response)) {
        refund(units + advance);
      } else {
        settle(method, units, advance, RequestUnits.ofResponse(response));
      }
    };
  }

  private synchronized void refund(double units) {
    balance += units;
  }

  private synchronized void settle(String method, double units, double advance, double actual) {
    balance += advance - actual;
    total += units + actual;
    usualResponseUnits.merge(
        method, actual, (usual, latest) -> usual + SMOOTHING * (latest - usual));
  }

  synchronized double total() {
    return total;
  }

  /// The use since the previous call.
  synchronized TenantUsage takeUsage(long nowNanos) {
    refill(nowNanos);
    var usage =
        TenantUsage.newBuilder()
            .setTenant(tenant)
            .setUnitsPerSecond(
                (total - reportedTotal) * NANOS_PER_SECOND / Math.max(1, nowNanos - reportedNanos))
            .setThrottled(wasThrottled || balance < 0)
            .build();
    reportedTotal = total;
    reportedNanos = nowNanos;
    wasThrottled = false;
    return usage;
  }

  private void refill(long nowNanos) {
    long elapsed = Math.max(0, nowNanos - refilledNanos);
    balance = Math.min(rate * BURST_SECONDS, balance + rate * elapsed / NANOS_PER_SECOND);
    refilledNanos += elapsed;
  }
}
