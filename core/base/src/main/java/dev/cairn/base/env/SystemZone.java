package dev.cairn.base.env;

import java.time.ZoneId;

/// The machine's time zone. Not for code that runs in the simulator, whose runs must not depend on
/// the machine.
public final class SystemZone {
  private SystemZone() {}

  public static ZoneId get() {
    return ZoneId.systemDefault();
  }
}
