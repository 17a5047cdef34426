package dev.cairn.net.ready;

import dev.cairn.base.env.WatchedLoops;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The `threads` readiness check, which fails when an event loop is stalled.
public final class ThreadsCheck {
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

  private ThreadsCheck() {}

  /// Creates the check for the given loops.
  public static ReadyCheck of(WatchedLoops threads) {
    return new NamedCheck("threads", Subsystem.WORKERS, ReadinessLevel.FULL, () -> check(threads));
  }

  private static CheckResult check(WatchedLoops threads) {
    var stalled = new TreeMap<>(threads.silent());
    stalled.values().removeIf(time -> time.compareTo(STALL_TIMEOUT) < 0);
    var names =
        stalled.entrySet().stream()
            .map(entry -> entry.getKey() + " for " + entry.getValue().toSeconds() + " s")
            .collect(Collectors.joining(", "));
    return CheckResult.unless(
        names.isEmpty() ? "" : "threads are unresponsive: " + names,
        Map.of("threads", threads.count()));
  }
}
