package dev.cairn.net.ready;

import dev.cairn.base.env.WatchedLoops;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The `threads` readiness check, which fails when an event loop is stalled.
public final class ThreadsCheck {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private ThreadsCheck() {}

  /// Creates the check for the given loops.
  public static ReadyCheck of(WatchedLoops threads) {
    return new NamedCheck("threads", Subsystem.WORKERS, Grade.FULL, () -> look(threads));
  }

  private static Finding look(WatchedLoops threads) {
    var silent = new TreeMap<>(threads.silent());
    silent.values().removeIf(time -> time.compareTo(SILENCE_MAX) < 0);
    var names =
        silent.entrySet().stream()
            .map(one -> one.getKey() + " for " + one.getValue().toSeconds() + " s")
            .collect(Collectors.joining(", "));
    return Finding.unless(
        names.isEmpty() ? "" : "threads are unresponsive: " + names,
        Map.of("threads", threads.count()));
  }
}
