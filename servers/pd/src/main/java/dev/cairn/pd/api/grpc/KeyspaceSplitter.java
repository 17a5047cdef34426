package dev.cairn.pd.api.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionJobRunner;
import dev.cairn.pd.schedule.driver.SplitJob;
import dev.cairn.pd.schedule.label.LabelRule;
import dev.cairn.pd.schedule.label.RegionLabeler;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.service.keyspace.KeyspaceRanges;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits Regions at keyspace boundaries, as upstream PD does, because clients scan until a Region
/// ends where their keyspace does. The split happens when a keyspace is first loaded; a Region
/// label rule then prevents merges across the boundaries.
///
/// @param commandSender sends scheduling commands to Region leaders immediately
/// @param loop polls the progress of the splits
record KeyspaceSplitter(
    PlacementDriver driver, Consumer<List<ScheduleCommand>> commandSender, Clock clock, Loop loop) {
  /// Below the clients' timeout of two seconds.
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  private static final int RETRIES = 4;
  private static final Logger log = LoggerFactory.getLogger(KeyspaceSplitter.class);

  /// Whether the label rule exists, or the cluster is not bootstrapped and has no Region to split.
  boolean isSplit(int keyspace) {
    return !driver.isBootstrapped()
        || driver.withCoordinator(scheduling -> scheduling.labels().rule(ruleId(keyspace)) != null);
  }

  /// Adds the label rule, blocking on its commit, and starts the splits. Runs `done` once, when
  /// they finish or time out.
  void split(int keyspace, Runnable done) {
    var ranges = KeyspaceRanges.of(keyspace);
    var label =
        new LabelRule.Label("id", Integer.toString(keyspace), clock.wallMillis(), Duration.ZERO);
    try {
      driver.withCoordinator(scheduling -> {
        scheduling
            .labels()
            .patch(List.of(), List.of(new LabelRule(ruleId(keyspace), 0, List.of(label), ranges)));
        return true;
      });
    } catch (IllegalArgumentException refused) {
      log.atWarn()
          .addKeyValue("keyspace", keyspace)
          .addKeyValue("reason", refused.getMessage())
          .log(
              "cannot add the label rule of a keyspace; it gets no Regions of its own until a later lookup succeeds");
      done.run();
      return;
    }
    var keys = ranges.stream().flatMap(range -> List.of(range.start(), range.end()).stream());
    long deadline = clock.monotonicNanos() + TIMEOUT.toNanos();
    RegionJobRunner.start(
        loop,
        commandSender,
        new SplitJob(driver, keys.toList()),
        RETRIES,
        new RegionJobRunner.Callback() {
          @Override
          public boolean isCancelled() {
            boolean timedOut = clock.monotonicNanos() - deadline > 0;
            if (timedOut) {
              done.run();
            }
            return timedOut;
          }

          @Override
          public void onFinished() {
            done.run();
          }

          @Override
          public void onFailed(CairnException cause) {
            // The label rule makes the next leader finish the splits.
            done.run();
          }
        });
  }

  private static String ruleId(int keyspace) {
    return RegionLabeler.KEYSPACE_RULE_PREFIX + keyspace;
  }
}
