package dev.cairn.sim.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks the bank workload: the total is constant and no balance is negative.
public final class BankChecker {
  private BankChecker() {}

  /// One client's atomic read of all balances, completed at `nanos`.
  public record BalanceRead(int client, long nanos, Map<String, Long> balances) {
    public BalanceRead {
      balances = new TreeMap<>(balances);
    }
  }

  /// Returns an anomaly for the first read with a wrong total or a negative balance.
  public static Optional<Anomaly> findAnomaly(List<BalanceRead> reads, long total) {
    for (var read : reads) {
      long sum = read.balances().values().stream().mapToLong(Long::longValue).sum();
      boolean negative = read.balances().values().stream().anyMatch(balance -> balance < 0);
      if (sum != total || negative) {
        return Optional.of(
            new Anomaly(
                "the bank total is constant and no balance is negative",
                "client %d read a total of %d (expected %d) at %.6f s"
                    .formatted(read.client(), sum, total, read.nanos() / 1e9),
                List.of(read.balances().toString())));
      }
    }
    return Optional.empty();
  }
}
