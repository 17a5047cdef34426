package dev.cairn.multiraft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.raft.log.Entry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupLogTest {
  @Test
  void uncachedEntriesAreReadAsynchronouslyAndDroppedAfterSending(@TempDir Path directory) {
    var config = SegmentRaftLogConfig.defaults().withCacheBytes(4 << 10);
    try (var log = SegmentRaftLog.open(SystemEnv.create().disk(), directory, config)) {
      var batch = log.batch();
      batch.append(1, List.of(new LogEntry(1, 6, (byte) 0, new byte[8 << 10])));
      log.write(batch);
      var reads = new ArrayList<Supplier<List<Entry>>>();
      var view = new GroupLog(log, 1, reads::add);
      assertThat(view.prefetch(1, 2, 1)).isFalse();
      assertThat(view.prefetch(1, 2, 1)).isFalse();
      assertThat(reads).hasSize(1);

      view.finishPrefetch(
          reads.getFirst().get(), () -> assertThat(view.prefetch(1, 2, 1)).isTrue());
      batch.append(1, List.of(new LogEntry(1, 7, (byte) 0, new byte[1])));
      log.write(batch);
      assertThat(view.prefetch(1, 2, 1)).isTrue();
      assertThat(view.entries(1, 2, 1)).extracting(Entry::term).containsExactly(7L);
    }
  }
}
