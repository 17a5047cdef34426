package dev.cairn.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftLogCollectorTest {
  private static final int SEGMENT_BYTES = 4096;

  @Test
  void theLogStaysSmallWhileSeveralSegmentsAreWrittenEachSecond(@TempDir Path directory) {
    var loop = new ManualLoop();
    var config = SegmentRaftLogConfig.defaults().withSegmentBytes(SEGMENT_BYTES);
    try (var log = SegmentRaftLog.open(SystemEnv.create().disk(), directory, config)) {
      new RaftLogCollector(log, loop).start();
      for (int index = 1; index <= 100; index++) {
        var batch = log.batch();
        batch.append(1, List.of(new LogEntry(index, 1, (byte) 0, new byte[SEGMENT_BYTES])));
        batch.truncate(1, index, 1);
        log.write(batch);
        loop.advance(Duration.ofMillis(250));
      }
      assertThat(log.diskBytes()).isLessThan(25L * SEGMENT_BYTES);
    }
  }
}
