package dev.cairn.server.feature.quota;

import com.google.protobuf.Message;
import dev.cairn.base.rate.TokenBucket;
import dev.cairn.server.handler.Cost.Weight;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import kvproto.cairnpb.Tenant;
import kvproto.cairnpb.TenantUsage;
import kvproto.kvrpcpb.PrewriteRequest;
import org.jspecify.annotations.Nullable;

/// The token bucket of one tenant on this store. A request may run once the balance is not
/// negative, whatever it costs, and later ones wait for its debt or use a [Reserve]. Thread-safe.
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

  /// The debt up to which a request passes at once if its transaction holds locks, which may block
  /// other tenants.
  private static final long SETTLING_NANOS_MAX = 60_000_000_000L;

  /// How a request can pass this bucket.
  ///
  /// @param reserve the reserve that spares it the wait
  record Admission(TenantBucket bucket, long waitNanos, @Nullable Reserve reserve) {}

  private final Tenant tenant;
  private final TokenBucket tokens;
  private final Map<Reserve, TokenBucket> reserves = new EnumMap<>(Reserve.class);
  private final PrewritingTransactions transactions = new PrewritingTransactions();
  private final Map<String, Double> usualResponseUnits = new HashMap<>();
  private long rejectedNanos;

  private double total;
  private double reportedTotal;
  private long reportedNanos;
  private boolean wasThrottled;

  TenantBucket(Tenant tenant, double rate, long nowNanos) {
    this.tenant = tenant;
    this.tokens = new TokenBucket(rate, rate * BURST_SECONDS);
    for (var reserve : Reserve.values()) {
      double part = rate * reserve.partOfRate;
      reserves.put(reserve, new TokenBucket(part, part * reserve.burstSeconds));
    }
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
    tokens.setRate(unitsPerSecond, unitsPerSecond * BURST_SECONDS, nowNanos);
    reserves.forEach((reserve, bucket) -> {
      double part = unitsPerSecond * reserve.partOfRate;
      bucket.setRate(part, part * reserve.burstSeconds, nowNanos);
    });
  }

  /// How a request that arrives now can pass.
  synchronized Admission admission(Message request, Weight weight, long nowNanos) {
    wasThrottled |= tokens.isInDebt(nowNanos);
    long debtNanos = tokens.debtNanos(nowNanos);
    if (debtNanos == 0
        || (debtNanos <= SETTLING_NANOS_MAX && holdsLocks(request, weight, nowNanos))) {
      return new Admission(this, 0, null);
    }
    var reserve = Reserve.of(request, weight);
    return reserve == null || tokensOf(reserve).isInDebt(nowNanos)
        ? new Admission(this, debtNanos, null)
        : new Admission(this, 0, reserve);
  }

  private boolean holdsLocks(Message request, Weight weight, long nowNanos) {
    return request instanceof PrewriteRequest prewrite
        ? transactions.isOverdue(prewrite, nowNanos)
        : weight == Weight.SETTLES_LOCKS;
  }

  private TokenBucket tokensOf(Reserve reserve) {
    return Objects.requireNonNull(reserves.get(reserve));
  }

  /// Notes what became of a prewrite.
  synchronized void onPrewrite(PrewriteRequest request, boolean isAdmitted, long nowNanos) {
    transactions.record(request, isAdmitted, nowNanos);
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

  /// Charges a request, and returns what must be given the units of its response. The method's
  /// usual cost is taken in advance, or many large scans could start before the first is paid.
  synchronized Consumer<OptionalDouble> charge(
      String method, double units, @Nullable Reserve reserve, long nowNanos) {
    var payers = reserve == null ? List.of(tokens) : List.of(tokens, tokensOf(reserve));
    double advance = usualResponseUnits.getOrDefault(method, 0.0);
    payers.forEach(payer -> payer.take(units + advance, nowNanos));

    return response ->
        response.ifPresentOrElse(
            actual -> settle(payers, method, units, advance, actual),
            () -> refund(payers, units + advance));
  }

  private synchronized void refund(List<TokenBucket> payers, double units) {
    payers.forEach(payer -> payer.giveBack(units));
  }

  private synchronized void settle(
      List<TokenBucket> payers, String method, double units, double advance, double actual) {
    refund(payers, advance - actual);
    total += units + actual;
    usualResponseUnits.merge(
        method, actual, (usual, latest) -> usual + SMOOTHING * (latest - usual));
  }

  synchronized double total() {
    return total;
  }

  /// The use since the previous call.
  synchronized TenantUsage takeUsage(long nowNanos) {
    var usage =
        TenantUsage.newBuilder()
            .setTenant(tenant)
            .setUnitsPerSecond(
                (total - reportedTotal) * NANOS_PER_SECOND / Math.max(1, nowNanos - reportedNanos))
            .setThrottled(wasThrottled || tokens.isInDebt(nowNanos))
            .build();
    reportedTotal = total;
    reportedNanos = nowNanos;
    wasThrottled = false;
    return usage;
  }
}
