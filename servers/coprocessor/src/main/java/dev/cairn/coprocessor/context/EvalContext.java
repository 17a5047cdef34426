package dev.cairn.coprocessor.context;

import dev.cairn.base.env.RandomSource;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The settings of one statement, and the warnings that it has raised. Not thread-safe.
public final class EvalContext {
  private static final int WARNINGS_MAX = 64;
  private static final long WORK_BETWEEN_CHECKS = 1 << 20;

  private final long flags;
  private final Settings settings;
  private final Resources resources;
  private final List<SqlException> warnings = new ArrayList<>();
  private long warningCount;
  private long uncheckedWork;

  /// What TiDB derives from the kind of statement and the SQL mode.
  public enum Flag {
    IGNORE_TRUNCATE(0),
    TRUNCATE_AS_WARNING(1),
    PAD_CHAR_TO_FULL_LENGTH(2),
    IN_INSERT(3),
    IN_UPDATE_OR_DELETE(4),
    IN_SELECT(5),
    OVERFLOW_AS_WARNING(6),
    IGNORE_ZERO_IN_DATE(7),
    DIVISION_BY_ZERO_AS_WARNING(8);

    private final long mask;

    Flag(int bit) {
      this.mask = 1L << bit;
    }

    public long mask() {
      return mask;
    }
  }

  /// The session's variables.
  ///
  /// @param sqlMode MySQL's bits
  /// @param maxAllowedPacket the longest string that a function may return, in bytes
  public record Settings(
      ZoneId zone, long sqlMode, int divPrecisionIncrement, long maxAllowedPacket) {
    public static final Settings DEFAULT = new Settings(ZoneOffset.UTC, 0, 4, 64L << 20);
  }

  public EvalContext(long flags, Settings settings, Resources resources) {
    this.flags = flags;
    this.settings = settings;
    this.resources = resources;
  }

  public boolean has(Flag flag) {
    return (flags & flag.mask) != 0;
  }

  public Settings settings() {
    return settings;
  }

  public ZoneId zone() {
    return settings.zone();
  }

  public MemoryBudget memory() {
    return resources.memory();
  }

  /// Counts work, in about one unit per byte processed, and now and then runs the [StopCheck].
  public void countWork(long units) {
    uncheckedWork += units;
    if (uncheckedWork >= WORK_BETWEEN_CHECKS) {
      uncheckedWork = 0;
      resources.stop().check();
    }
  }

  public Instant now() {
    return Instant.ofEpochMilli(resources.clock().wallMillis());
  }

  public RandomSource random() {
    return resources.random();
  }

  public void warn(SqlException warning) {
    warningCount++;
    if (warnings.size() < WARNINGS_MAX) {
      warnings.add(warning);
    }
  }

  /// Ignores a truncation, records it as a warning or throws it, as the statement asks.
  public void onTruncation(SqlException truncation) {
    onTruncation(truncation, truncation);
  }

  /// The same for a truncation that TiDB words differently as an error and as a warning.
  public void onTruncation(SqlException error, SqlException warning) {
    if (has(Flag.IGNORE_TRUNCATE)) {
      return;
    }
    if (!has(Flag.TRUNCATE_AS_WARNING)) {
      throw error;
    }
    warn(warning);
  }

  /// Records a warning or throws, as the statement asks.
  public void onDivisionByZero() {
    if (!has(Flag.DIVISION_BY_ZERO_AS_WARNING)) {
      throw SqlException.divisionByZero();
    }
    warn(SqlException.divisionByZero());
  }

  /// Runs `first`. If it raises an error, drops its warnings and runs `fallback` instead.
  public <T> T withFallback(Supplier<T> first, Supplier<T> fallback) {
    int size = warnings.size();
    long count = warningCount;
    try {
      return first.get();
    } catch (SqlException _) {
      dropWarnings(size, count);
      return fallback.get();
    }
  }

  /// The result of `trial`, or null if it raises an error or a warning. Neither is kept.
  public <T> @Nullable T unlessRaised(Supplier<T> trial) {
    int size = warnings.size();
    long count = warningCount;
    try {
      var result = trial.get();
      return warningCount == count ? result : null;
    } catch (SqlException _) {
      return null;
    } finally {
      dropWarnings(size, count);
    }
  }

  public <T> T withoutWarnings(Supplier<T> work) {
    int size = warnings.size();
    long count = warningCount;
    try {
      return work.get();
    } finally {
      dropWarnings(size, count);
    }
  }

  private void dropWarnings(int keptSize, long keptCount) {
    warnings.subList(keptSize, warnings.size()).clear();
    warningCount = keptCount;
  }

  /// The first warnings.
  public List<SqlException> warnings() {
    return List.copyOf(warnings);
  }

  public long warningCount() {
    return warningCount;
  }
}
