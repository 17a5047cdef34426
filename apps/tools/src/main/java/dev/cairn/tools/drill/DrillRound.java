package dev.cairn.tools.drill;

import dev.cairn.client.CairnClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One round of a drill: starts clients, injects the fault, waits until service resumes, reverts
/// the fault, and verifies the data. Single use, from one thread.
final class DrillRound {
  private static final Duration STEADY_STATE_TIMEOUT = Duration.ofSeconds(60);

  /// The settings shared by all rounds.
  ///
  /// @param others the client for everything but writes
  /// @param prefixes the key prefixes that clients write to
  /// @param within how long service may take to resume
  /// @param progress receives progress lines
  record RoundContext(
      CairnClient writers,
      CairnClient others,
      List<String> prefixes,
      Duration within,
      Consumer<String> progress) {}

  private final RoundContext context;
  private final DowntimeTracker writes = new DowntimeTracker();
  private final DowntimeTracker timestamps = new DowntimeTracker();
  private final List<String> problems = new ArrayList<>();

  DrillRound(RoundContext context) {
    this.context = context;
  }

  /// Runs the round; `name` must be unique.
  RoundResult run(String name, TargetCluster cluster) {
    try (var load =
            new DrillWorkload(
                context.writers.raw(), context.others.raw(), context.prefixes, name, writes);
        var timestampChecker = new TsoOrderChecker(context.others.connection(), timestamps)) {
      awaitProgress("before the fault", STEADY_STATE_TIMEOUT);
      cluster.awaitHibernation();
      writes.reset();
      timestamps.reset();
      var leaders = Duration.ZERO;
      String fault;
      try (var watch =
          new LeaderWatcher(
              context.others.connection(), context.prefixes, writes, context.progress)) {
        fault =
            cluster.injectFault(
                new FaultInjector(context.others.connection(), watch, context.progress));
        awaitProgress("after the fault", context.within);
        if (!ClusterHealthWaiter.await(context.within, watch.table()::isSettled)) {
          problems.add("PD did not learn of a new leader for every Region in time");
        }
        leaders = watch.table().longest();
        cluster.repair();
        awaitProgress("after the fault was reverted", STEADY_STATE_TIMEOUT);
      }
      long now = System.nanoTime();
      var writeOutage = writes.longest(now);
      var timestampOutage = timestamps.longest(now);
      load.stopAndCheck();
      cluster.compareReplicas();
      load.removeAll();
      problems.addAll(load.problems());
      problems.addAll(timestampChecker.problems());
      return new RoundResult(
          fault,
          leaders,
          writeOutage,
          timestampOutage,
          load.acknowledged(),
          load.errors(),
          problems);
    }
  }

  /// Waits for a new successful write under every prefix and a new timestamp.
  private void awaitProgress(String when, Duration limit) {
    long now = System.nanoTime();
    boolean progressed =
        ClusterHealthWaiter.await(
            limit,
            () ->
                timestamps.hasSucceededSince(TsoOrderChecker.NAME, now)
                    && context.prefixes.stream()
                        .allMatch(prefix -> writes.hasSucceededSince(prefix, now)));
    if (!progressed) {
      problems.add(
          "%s, some writes or timestamp requests did not succeed for %d s"
              .formatted(when, limit.toSeconds()));
    }
  }
}
