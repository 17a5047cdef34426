package dev.cairn.pd.schedule.scheduler;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The available schedulers.
public enum SchedulerType {
  BALANCE_HOT_REGION(true),
  BALANCE_LEADER(true),
  BALANCE_REGION(true),
  EVICT_LEADER(false),
  EVICT_SLOW_STORE(true),
  EVICT_STOPPING_STORE(true),
  GRANT_HOT_REGION(false),
  GRANT_LEADER(false),
  LABEL(false),
  /// May have several instances, each named after its key range.
  SCATTER_RANGE(false),
  SHUFFLE_HOT_REGION(false),
  SHUFFLE_LEADER(false),
  SHUFFLE_REGION(false);

  private static final String SUFFIX = "-scheduler";

  /// Upstream's other schedulers.
  private static final Set<String> UNSUPPORTED =
      Set.of(
          "balance-range-scheduler",
          "balance-witness-scheduler",
          "evict-slow-trend-scheduler",
          "random-merge-scheduler",
          "split-bucket-scheduler",
          "transfer-witness-leader-scheduler");

  private final boolean enabledByDefault;

  SchedulerType(boolean enabledByDefault) {
    this.enabledByDefault = enabledByDefault;
  }

  /// Whether it is enabled in a new cluster.
  boolean isEnabledByDefault() {
    return enabledByDefault;
  }

  /// The name without the `-scheduler` suffix.
  String baseName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The name that tools use.
  public String text() {
    return baseName() + SUFFIX;
  }

  /// Extracts the range name from the name of a [#SCATTER_RANGE] scheduler.
  static String rangeOf(String name) {
    var range = name.substring(Math.min(name.length(), SCATTER_RANGE.baseName().length() + 1));
    if (!range.matches("[A-Za-z0-9_.-]+")) {
      throw new IllegalArgumentException(
          "a range name must consist of letters, digits and _.-, not '" + range + "'");
    }
    return range;
  }

  /// Whether it is configured with a list of stores.
  public boolean hasStoreList() {
    return this == EVICT_LEADER || this == GRANT_LEADER;
  }

  /// The type of the scheduler with that name. Throws [IllegalArgumentException] if there is none.
  public static SchedulerType of(String name) {
    for (SchedulerType type : values()) {
      if (type.text().equals(name)
          || (type == SCATTER_RANGE && (name + "-").startsWith(type.baseName() + "-"))) {
        return type;
      }
    }
    var problem =
        UNSUPPORTED.contains(name)
            ? name + " is not supported"
            : "unknown scheduler '" + name + "'";
    throw new IllegalArgumentException(
        "%s; available schedulers: %s"
            .formatted(
                problem,
                Arrays.stream(values())
                    .map(SchedulerType::text)
                    .collect(Collectors.joining(", "))));
  }
}
