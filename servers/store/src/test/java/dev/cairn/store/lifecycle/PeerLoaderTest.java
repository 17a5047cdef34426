package dev.cairn.store.lifecycle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.store.region.ApplyState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerLoaderTest {
  @Test
  void aLogWithoutAStateStopsTheStartOnlyIfItHasEntries(@TempDir Path directory) {
    var disk = SystemEnv.create().disk();
    try (var engine = new MemoryEngine(disk, MemoryOptions.WITHOUT_WAL);
        var log = SegmentRaftLog.open(disk, directory, SegmentRaftLogConfig.defaults())) {
      InitialPeerState.initLog(log, 4, ApplyState.INITIAL);
      PeerLoader.checkNoStateIsLost(engine, log);

      var batch = log.batch();
      batch.append(4, List.of(new LogEntry(6, 6, (byte) 0, new byte[0])));
      log.write(batch);
      assertThatThrownBy(() -> PeerLoader.checkNoStateIsLost(engine, log))
          .hasMessageContaining("the engine has lost region 4");
    }
  }
}
