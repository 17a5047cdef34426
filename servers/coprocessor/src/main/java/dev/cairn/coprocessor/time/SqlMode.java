package dev.cairn.coprocessor.time;

import dev.cairn.coprocessor.context.EvalContext;

/// The SQL modes that concern dates. All are off for a request without a SQL mode.
public enum SqlMode {
  NO_ZERO_IN_DATE(23),
  NO_ZERO_DATE(24),
  ALLOW_INVALID_DATES(25);

  private final long mask;

  SqlMode(int bit) {
    this.mask = 1L << bit;
  }

  public boolean isOn(EvalContext context) {
    return (context.settings().sqlMode() & mask) != 0;
  }
}
