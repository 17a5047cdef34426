package dev.cairn.engine.raftlog.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The process restarts after a failed fsync, with the page cache intact; power is lost later.
class FailedSyncTest {
  private static final int GROUPS = 12;
  private static final int SEEDS = 40;

  Disk view(CrashingDisk disk) {
    return disk;
  }

  private SegmentRaftLog open(CrashingDisk disk) {
    var config =
        ConfigRecords.copy(
            SegmentRaftLogConfig.defaults().withSegmentBytes(1200), Map.of("prewriteBytes", 400));
    return SegmentRaftLog.open(view(disk), Path.of("/raft"), config);
  }

  /// One batch that spans several sectors.
  private static void write(RaftLog log, long term) {
    var batch = log.batch();
    for (int group = 1; group <= GROUPS; group++) {
      batch.hardState(group, new HardStateRecord(term, 0, 0));
    }
    log.write(batch);
  }

  private CrashingDisk afterFailedSync(int acknowledged, SplittableRandom random) {
    var disk = new CrashingDisk();
    try (var log = open(disk)) {
      for (int term = 1; term <= acknowledged; term++) {
        write(log, term);
      }
      disk.failNextSync(_ -> random.nextBoolean());
      assertThatThrownBy(() -> write(log, acknowledged + 1L)).isInstanceOf(CairnException.class);
    }
    return disk;
  }

  private long recoveredTerm(CrashingDisk disk) {
    try (var log = open(disk)) {
      return log.hardState(GROUPS).term();
    }
  }

  @Test
  void writesAcknowledgedAfterTheRestartSurvivePowerLoss() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      var disk = afterFailedSync(seed % 5, random);
      try (var log = open(disk)) {
        write(log, 100);
      }
      disk.crash(random);
      assertThat(recoveredTerm(disk)).as("seed %d", seed).isEqualTo(100);
    }
  }

  @Test
  void recoveredStateIsDurableEvenIfAnEarlierRecoveryFailedToSync() {
    var random = new SplittableRandom(1);
    var disk = afterFailedSync(1, random);
    disk.failNextSync();
    assertThatThrownBy(() -> open(disk)).hasMessageContaining("Input/output error");
    try (var log = open(disk)) {
      var crashed = disk.copy();
      crashed.crash(random);
      assertThat(recoveredTerm(crashed)).isEqualTo(log.hardState(GROUPS).term());
    }
  }

  @Test
  void powerLossAtAnyStepOfRecoveryKeepsAcknowledgedBatches() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      // With 2, the sync of a new segment fails, so the last batch is an acknowledged one.
      int acknowledged = 1 + seed % 3;
      var failed = afterFailedSync(acknowledged, random);
      long steps;
      var counted = failed.copy();
      try (var _ = open(counted)) {
        steps = counted.operations();
      }
      for (long step = 0; step < steps; step++) {
        var disk = failed.copy();
        disk.failAfter(step);
        assertThatThrownBy(() -> open(disk)).isInstanceOf(CairnException.class);
        disk.crash(random);
        assertThat(recoveredTerm(disk))
            .as("seed %d, step %d", seed, step)
            .isBetween((long) acknowledged, acknowledged + 1L);
      }
    }
  }
}
