package dev.cairn.store;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.store.config.RaftEngineSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.disk.DiskSpace;
import dev.cairn.store.disk.DiskUsageTracker;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.flow.FollowerFlowControl;
import dev.cairn.store.heartbeat.StoreHeartbeatReporter;
import dev.cairn.store.maintenance.RaftLogCollector;
import dev.cairn.store.maintenance.RaftLogLimit;
import dev.cairn.store.message.LogMessage;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.PeerReport;
import dev.cairn.store.region.StoredReceipts;
import dev.cairn.store.split.LoadSplitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store's periodic tasks: disk space checks, flow control updates, Raft log GC, load-based
/// splits and the expiry of receipts.
///
/// Thread: its own loop.
final class StoreTicker implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StoreTicker.class);
  private static final Duration DISK_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration FLOW_CONTROL_INTERVAL = Duration.ofMillis(500);
  private static final Duration RAFT_LOG_SIZE_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RAFT_LOG_COUNT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration PEER_REPORT_DELAY = Duration.ofSeconds(1);
  private static final Duration CONF_CHANGE_FLUSH_INTERVAL = Duration.ofSeconds(8);
  private static final Duration LOAD_SPLIT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(30);

  private final long store;
  private final Env env;
  private final StoreConfig config;
  private final Engine engine;
  private final RaftLog raftLog;
  private final RaftLogLimit logLimit;
  private final PdGateway pd;
  private final Dependencies deps;
  private final Loop loop;
  private boolean peerReportScheduled;

  /// The components that the tasks update or call.
  ///
  /// @param reclaim compacts deleted data out of the engine
  /// @param compactLogs compacts each Region's Raft log through the given index
  record Dependencies(
      StoreHeartbeatReporter heartbeats,
      DiskUsageTracker disk,
      FlowControl flow,
      FollowerFlowControl followerFlow,
      LoadSplitter loadSplitter,
      Runnable reclaim,
      Runnable flushConfChanges,
      Consumer<Runnable> rotateReceipts,
      BiConsumer<Map<Long, Long>, LongFunction<LogMessage>> compactLogs) {}

  StoreTicker(Store.Dependencies storeDeps, StoreConfig config, Dependencies deps, Loop loop) {
    this.store = storeDeps.id();
    this.env = storeDeps.env();
    this.engine = storeDeps.engine();
    this.raftLog = storeDeps.log();
    long logBytesMax = config.settings().get(RaftEngineSettings.class).purgeThreshold().bytes();
    this.logLimit = new RaftLogLimit(raftLog, logBytesMax, config.backlogBytesMax());
    this.pd = storeDeps.pd();
    this.config = config;
    this.deps = deps;
    this.loop = loop;
  }

  void start() {
    // The first check runs on this thread, so that the first heartbeat has the disk space.
    checkDiskSpace();
    Periodic.runLater(loop, DISK_CHECK_INTERVAL, this::checkDiskSpace);
    if (deps.flow.isEnabled()) {
      Periodic.run(loop, FLOW_CONTROL_INTERVAL, this::updateFlowControl);
    }
    new RaftLogCollector(raftLog, loop).start();
    Periodic.run(loop, RAFT_LOG_SIZE_INTERVAL, this::limitRaftLogSize);
    Periodic.run(loop, RAFT_LOG_COUNT_INTERVAL, this::limitRaftLogEntries);
    Periodic.run(loop, RECLAIM_INTERVAL, this::reclaim);
    Periodic.run(loop, LOAD_SPLIT_INTERVAL, deps.loadSplitter::check);
    Periodic.run(loop, CONF_CHANGE_FLUSH_INTERVAL, deps.flushConfChanges);
    scheduleReceiptRotation();
  }

  /// The interval counts from the end of the last rotation, which may have waited for the engine.
  private void scheduleReceiptRotation() {
    loop.schedule(
        StoredReceipts.ROTATION_INTERVAL,
        () -> deps.rotateReceipts.accept(this::scheduleReceiptRotation));
  }

  private void updateFlowControl() {
    deps.flow.update(engine.basicStatistics());
    deps.followerFlow.update();
  }

  private void limitRaftLogSize() {
    var logDir = config.logDir();
    var space =
        logDir.startsWith(config.dataDir())
            ? new DiskSpace(space().available(), space().total())
            : measureSpace(logDir);
    long free = space.available() - deps.disk.reserveBytes(space.total());
    deps.compactLogs.accept(logLimit.excessOnDisk(free), LogMessage.OverLimit::new);
  }

  private void limitRaftLogEntries() {
    deps.compactLogs.accept(logLimit.excessInMemory(), LogMessage.OverLimit::new);
    deps.compactLogs.accept(logLimit.aged(), LogMessage.Aged::new);
  }

  /// A nearly full disk takes too few writes to trigger the engine's own compactions.
  private void reclaim() {
    if (deps.disk.localUsage() != DiskUsage.NORMAL) {
      deps.reclaim.run();
    }
  }

  private DiskSpace measureSpace(Path dir) {
    try {
      return new DiskSpace(env.disk().usableBytes(dir), env.disk().totalBytes(dir));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the disk space of " + dir, e);
    }
  }

  private void checkDiskSpace() {
    var statistics = engine.basicStatistics();
    long used =
        statistics.getOrDefault("sst_bytes", 0L)
            + statistics.getOrDefault("blob_bytes", 0L)
            + raftLog.diskBytes();
    long capacity = config.settings().get(RaftstoreSettings.class).capacity().bytes();
    var space = measureSpace(config.dataDir()).limitedTo(capacity, used);
    var before = deps.disk.localUsage();
    deps.disk.updateLocalSpace(space.available(), space.total());
    var now = deps.disk.localUsage();
    deps.heartbeats.onSpace(
        new StoreHeartbeatReporter.Space(
            space.total(), space.available(), used, now != DiskUsage.NORMAL));
    if (now != before) {
      log.atWarn()
          .addKeyValue("store", store)
          .addKeyValue("available_bytes", space.available())
          .addKeyValue("reserve_bytes", deps.disk.reserveBytes(space.total()))
          .log(
              switch (now) {
                case NORMAL -> "disk space recovered; writes are accepted again";
                case ALMOST_FULL ->
                    "disk almost full; writes that add data are rejected, deletes are accepted; free disk space";
                case ALREADY_FULL ->
                    "disk full; client writes and replication are rejected; free disk space";
              });
    }
  }

  /// The space last measured. Any thread.
  StoreHeartbeatReporter.Space space() {
    return deps.heartbeats.space();
  }

  /// Sends PD a store heartbeat with the peer reports for unsafe recovery, after a short delay.
  void schedulePeerReport(Supplier<List<PeerReport>> peers) {
    loop.execute(() -> {
      if (!peerReportScheduled) {
        peerReportScheduled = true;
        loop.schedule(
            PEER_REPORT_DELAY,
            () -> {
              peerReportScheduled = false;
              pd.storeHeartbeat(deps.heartbeats.report(), peers.get());
            });
      }
    });
  }

  @Override
  public void close() {
    loop.close();
  }
}
