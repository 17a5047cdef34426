package dev.cairn.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftLogLimitTest {
  private static final int MIB = 1 << 20;
  private static final long UNLIMITED = Long.MAX_VALUE;

  @AutoClose private SegmentRaftLog log;

  @BeforeEach
  void open(@TempDir Path directory) {
    var config =
        ConfigRecords.copy(
            SegmentRaftLogConfig.defaults().withSegmentBytes(4 * MIB), Map.of("prewriteBytes", 0));
    log = SegmentRaftLog.open(SystemEnv.create().disk(), directory, config);
  }

  private void append(long region, int count, int bytes) {
    long first = log.lastIndex(region) + 1;
    var data = new byte[bytes];
    var batch = log.batch();
    batch.append(
        region,
        LongStream.range(first, first + count)
            .mapToObj(index -> new LogEntry(index, 1, (byte) 0, data))
            .toList());
    log.write(batch);
  }

  @Test
  void allSegmentsBeyondTheLimitAreSelectedAtOnce() {
    LongStream.rangeClosed(1, 5).forEach(region -> append(region, 4, MIB));
    assertThat(new RaftLogLimit(log, 21 * MIB, UNLIMITED).excessOnDisk(UNLIMITED)).isEmpty();
    assertThat(new RaftLogLimit(log, 12 * MIB, UNLIMITED).excessOnDisk(UNLIMITED))
        .isEqualTo(Map.of(1L, 4L, 2L, 4L, 3L, 2L));
  }

  @Test
  void theLogLeavesRoomOnADiskThatIsSmallerThanItsLimit() {
    IntStream.range(0, 20).forEach(_ -> append(1, 4, MIB));
    var limit = new RaftLogLimit(log, UNLIMITED, UNLIMITED);
    assertThat(limit.excessOnDisk(81 * MIB)).isEmpty();
    assertThat(limit.excessOnDisk(60 * MIB)).isEqualTo(Map.of(1L, 19L));
    assertThat(limit.excessOnDisk(-MIB)).isEqualTo(Map.of(1L, 25L));
  }

  @Test
  void smallEntriesAreLimitedByTheirNumber() {
    var limit = new RaftLogLimit(log, UNLIMITED, 800L * RaftLogLimit.INDEX_BYTES_PER_ENTRY);
    append(1, 700, 1);
    append(2, 100, 1);
    assertThat(limit.excessInMemory()).isEmpty();
    append(3, 500, 1);
    assertThat(limit.excessInMemory()).isEqualTo(Map.of(1L, 350L, 3L, 250L));
  }
}
