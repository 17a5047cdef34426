package dev.cairn.pd.feature.quota;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kvproto.cairnpb.QuotaHeartbeatRequest;
import kvproto.cairnpb.QuotaHeartbeatResponse;
import kvproto.cairnpb.Tenant;
import kvproto.cairnpb.TenantUsage;

/// Divides each [TenantQuota] among the stores, by what they report. Thread-safe.
final class QuotaAllocator {
  private static final Duration STORE_EXPIRY = Duration.ofSeconds(4);
  private static final double SHARE_MIN = 0.05;

  /// What a store that is within its share gets beyond its use, while others want more.
  private static final double HEADROOM = 1.1;

  private final Clock clock;
  private final Map<Tenant, Allocation> allocations = new HashMap<>();

  private record Report(TenantUsage usage, long nanos) {}

  private record Allocation(FairShares shares, Map<Long, Report> reports) {}

  QuotaAllocator(Clock clock) {
    this.clock = clock;
  }

  /// Returns the store's share of each of the current `quotas`.
  synchronized QuotaHeartbeatResponse heartbeat(
      QuotaHeartbeatRequest request, List<TenantQuota> quotas) {
    long now = clock.monotonicNanos();
    allocations
        .keySet()
        .retainAll(quotas.stream().map(TenantQuota::tenant).collect(Collectors.toSet()));
    var reported = new HashMap<Tenant, TenantUsage>();
    request.getUsageList().stream()
        .filter(usage -> usage.getUnitsPerSecond() >= 0)
        .forEach(usage -> reported.put(usage.getTenant(), usage));
    var response = QuotaHeartbeatResponse.newBuilder();
    for (var quota : quotas) {
      var usage = reported.getOrDefault(quota.tenant(), TenantUsage.getDefaultInstance());
      var allocation =
          allocations.computeIfAbsent(
              quota.tenant(),
              _ -> new Allocation(new FairShares(STORE_EXPIRY, SHARE_MIN), new HashMap<>()));
      allocation.reports.values().removeIf(report -> now - report.nanos > STORE_EXPIRY.toNanos());
      allocation.reports.put(request.getStoreId(), new Report(usage, now));
      double demand =
          usage.getThrottled() ? FairShares.UNBOUNDED : HEADROOM * usage.getUnitsPerSecond();
      response
          .addSharesBuilder()
          .setTenant(quota.tenant())
          .setUnitsPerSecond(
              allocation.shares.update(
                  request.getStoreId(), demand, (double) quota.unitsPerSecond(), now));
    }
    return response.build();
  }

  /// The sum of the stores' latest reports.
  synchronized TenantUsage usage(Tenant tenant) {
    var total = TenantUsage.newBuilder().setTenant(tenant);
    var allocation = allocations.get(tenant);
    for (var report : allocation == null ? List.<Report>of() : allocation.reports.values()) {
      total
          .setUnitsPerSecond(total.getUnitsPerSecond() + report.usage.getUnitsPerSecond())
          .setThrottled(total.getThrottled() || report.usage.getThrottled());
    }
    return total.build();
  }
}
