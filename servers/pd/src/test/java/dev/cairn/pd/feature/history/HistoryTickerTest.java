package dev.cairn.pd.feature.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.base.history.HistoryBreak.Ending;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.extension.RepeatingTask;
import dev.cairn.pd.feature.backup.LogBackupTasks;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import dev.cairn.pd.service.tso.TsoAllocator;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class HistoryTickerTest {
  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private boolean hasLease = true;

  @Test
  void anAbandonedBreakEndsAfterTheLeaseHasLapsedForAWhile() {
    var oracle = new TsoAllocator(meta, clock, Duration.ofSeconds(3), () -> hasLease);
    var breaks = new BreakStore(meta, clock, () -> oracle.next(1));
    var driver =
        new PlacementDriver(
            meta, clock, new IdAllocator(meta), ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
    var keyspaces = new KeyspaceManager(meta, clock);
    var gc =
        new GcStateManager(meta, clock, keyspaces, () -> FormatLevel.SUPPORTED, new MapGcEtcd());
    var tasks = new LogBackupTasks(meta, clock, gc, () -> oracle.next(1));
    var ticker = new HistoryTicker(breaks, driver, gc, tasks);
    breaks.report(HistoryBreak.open(1, Cause.RANGE_DELETION, KeyRange.ALL, 0), Stage.OPEN);
    var timer = new ManualLoop(clock);
    new RepeatingTask(Duration.ofSeconds(1), ticker::tick).startOn(timer);
    timer.runReady();

    hasLease = false;
    timer.advance(BreakStore.LEASE.plusSeconds(1));
    assertThat(breaks.after(0)).extracting(HistoryBreak::ending).containsExactly(Ending.NONE);

    hasLease = true;
    timer.advance(Duration.ofSeconds(1));
    assertThat(breaks.after(0)).extracting(HistoryBreak::ending).containsExactly(Ending.TIMED_OUT);
  }
}
