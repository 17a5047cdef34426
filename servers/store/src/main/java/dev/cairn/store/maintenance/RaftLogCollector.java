package dev.cairn.store.maintenance;

import dev.cairn.base.env.Loop;
import dev.cairn.engine.raftlog.RaftLog;
import java.time.Duration;

/// Frees the disk space of truncated Raft log entries. It works in small steps, because deleting a
/// file can delay the log's fdatasync.
///
/// Thread: `loop`.
public record RaftLogCollector(RaftLog log, Loop loop) {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration STEP_INTERVAL = Duration.ofMillis(20);

  /// Collects until the loop is closed. Any thread.
  public void start() {
    loop.execute(this::collect);
  }

  private void collect() {
    boolean hasMore = log.collectGarbage();
    loop.schedule(hasMore ? STEP_INTERVAL : CHECK_INTERVAL, this::collect);
  }
}
