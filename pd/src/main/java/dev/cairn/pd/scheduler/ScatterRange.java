package dev.cairn.pd.scheduler;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.config.LiveSettings;
import dev.cairn.pd.operator.Operator;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Applies [BalanceLeader] and [BalanceRegion] to one key range. A busy table may sit on a few
/// stores even when the cluster as a whole is balanced.
final class ScatterRange implements Search {
  /// The delay after a run that finds nothing, because each run scans all Regions in the range.
  private static final long REST_NANOS = Duration.ofSeconds(5).toNanos();

  private final LiveSettings<KeySpan> settings;
  private final Clock clock;
  private final BalanceLeader leaders;
  private final BalanceRegion replicas;
  private @Nullable Long restsSinceNanos;

  /// @param name the name of the range
  ScatterRange(String name, LiveSettings<KeySpan> settings, Clock clock) {
    this.settings = settings;
    this.clock = clock;
    this.leaders = new BalanceLeader("scatter-range-leader-" + name);
    this.replicas = new BalanceRegion("scatter-range-region-" + name);
  }

  @Override
  public @Nullable Operator next(ClusterView view) {
    long now = clock.monotonicNanos();
    if (restsSinceNanos != null && now - restsSinceNanos < REST_NANOS) {
      return null;
    }
    var part = view.within(settings.get().range());
    var operator = view.hasRoom(Operator.Kind.LEADER) ? leaders.next(part) : null;
    if (operator == null && view.hasRoom(Operator.Kind.REGION)) {
      operator = replicas.next(part);
    }
    restsSinceNanos = operator == null ? now : null;
    return operator;
  }
}
