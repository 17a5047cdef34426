package dev.cairn.coprocessor.context;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.coprocessor.context.EvalContext.Flag;

/// Contexts for tests.
public final class TestContexts {
  /// The flags that TiDB sends for a SELECT.
  public static final long SELECT =
      Flag.IN_SELECT.mask()
          | Flag.TRUNCATE_AS_WARNING.mask()
          | Flag.OVERFLOW_AS_WARNING.mask()
          | Flag.IGNORE_ZERO_IN_DATE.mask()
          | Flag.DIVISION_BY_ZERO_AS_WARNING.mask();

  private TestContexts() {}

  /// The context of a SELECT in UTC.
  public static EvalContext select() {
    return new EvalContext(SELECT, EvalContext.Settings.DEFAULT, resources());
  }

  /// Resources with 256 MiB of memory.
  public static Resources resources() {
    return resources(256 << 20);
  }

  public static Resources resources(long memoryBytes) {
    var env = SystemEnv.create();
    return new Resources(env.clock(), env.random(), new Budget(memoryBytes), () -> {});
  }

  private static final class Budget implements MemoryBudget {
    private final long limit;
    private long available;

    Budget(long available) {
      this.limit = available;
      this.available = available;
    }

    @Override
    public void reserve(long bytes) {
      if (bytes > available) {
        throw RequestException.limitExceeded("memory limit exceeded");
      }
      available -= bytes;
    }

    @Override
    public void release(long bytes) {
      available += bytes;
    }

    @Override
    public long limit() {
      return limit;
    }
  }
}
