package dev.cairn.testkit.contract;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;

class SegmentRaftLogContractTest {
  private static RaftLog open(Path directory, SegmentRaftLogConfig config) {
    return SegmentRaftLog.open(SystemEnv.create().disk(), directory.resolve("raft"), config);
  }

  @Nested
  class WithDefaultConfig extends RaftLogContract {
    @Override
    protected RaftLog open(Path directory) {
      return SegmentRaftLogContractTest.open(directory, SegmentRaftLogConfig.defaults());
    }
  }

  /// Rotates segments every few batches, reads only from files, and rewrites in small steps.
  @Nested
  class WithTinySegmentsAndWithoutACache extends RaftLogContract {
    @Override
    protected RaftLog open(Path directory) {
      return SegmentRaftLogContractTest.open(
          directory, new SegmentRaftLogConfig(1024, 256, 0, 256, 0.4));
    }
  }

  /// Reads come partly from the cache and partly from files.
  @Nested
  class WithSmallSegmentsAndASmallCache extends RaftLogContract {
    @Override
    protected RaftLog open(Path directory) {
      return SegmentRaftLogContractTest.open(
          directory, new SegmentRaftLogConfig(20_000, 0, 2_000, 4_000, 0.4));
    }
  }
}
