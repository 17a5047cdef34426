package dev.cairn.sim.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks the bank workload: the total is constant and no balance is negative.
public final class BankCheck {
  private BankCheck() {}

  /// One client's atomic read of all balances, completed at `nanos`.
  public record Sight(int client, long nanos, Map<String, Long> balances) {
    public Sight {
      balances = new TreeMap<>(balances);
    }
  }

  /// Returns an anomaly for the first read with a wrong total or a negative balance.
  public static Optional<Complaint> complain(List<Sight> sights, long total) {
    for (var sight : sights) {
      long sum = sight.balances().values().stream().mapToLong(Long::longValue).sum();
      boolean negative = sight.balances().values().stream().anyMatch(balance -> balance < 0);
      if (sum != total || negative) {
        return Optional.of(
            new Complaint(
                "the bank total is constant and no balance is negative",
                "client %d read a total of %d (expected %d) at %.6f s"
                    .formatted(sight.client(), sum, total, sight.nanos() / 1e9),
                List.of(sight.balances().toString())));
      }
    }
    return Optional.empty();
  }
}
