package dev.cairn.store;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.store.disk.DiskRoom;
import dev.cairn.store.flow.FlowControl;
import dev.cairn.store.heartbeat.StoreHeartbeats;
import dev.cairn.store.load.LoadLimits;
import dev.cairn.store.report.PeerReport;
import dev.cairn.store.report.Placement;
import dev.cairn.store.split.LoadSplits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store's periodic tasks: disk space checks, flow control updates, Raft log GC and
/// load-based splits.
///
/// Thread: its own loop.
final class Duties implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(Duties.class);
  private static final Duration LOOK_AT_DISK = Duration.ofSeconds(1);
  private static final Duration LOOK_AT_ENGINE = Duration.ofMillis(500);
  private static final Duration COLLECT_GARBAGE = Duration.ofSeconds(10);
  private static final Duration REPORT_PEERS = Duration.ofSeconds(1);
  private static final Duration RECLAIM = Duration.ofSeconds(30);

  private final long store;
  private final Env env;
  private final StoreConfig config;
  private final Engine engine;
  private final RaftLog log;
  private final Placement placement;
  private final Rooms rooms;
  private final Loop loop;
  private boolean reportsPeers;

  /// The components that the tasks update or call.
  ///
  /// @param reclaim compacts deleted data out of the engine
  /// @param shortenLogs compacts the Raft logs of the given Regions
  record Rooms(
      StoreHeartbeats heartbeats,
      DiskRoom disk,
      FlowControl flow,
      LoadSplits loads,
      Runnable reclaim,
      Consumer<Set<Long>> shortenLogs) {}

  Duties(Store.Parts parts, StoreConfig config, Rooms rooms, Loop loop) {
    this.store = parts.id();
    this.env = parts.env();
    this.engine = parts.engine();
    this.log = parts.log();
    this.placement = parts.placement();
    this.config = config;
    this.rooms = rooms;
    this.loop = loop;
  }

  void start() {
    // The first check runs on this thread, so that the first heartbeat has the disk space.
    every(LOOK_AT_DISK, this::lookAtDisk);
    if (rooms.flow.isOn()) {
      loop.execute(() -> every(LOOK_AT_ENGINE, () -> rooms.flow.seen(engine.statistics())));
    }
    loop.execute(() -> every(COLLECT_GARBAGE, this::collectGarbage));
    loop.execute(() -> every(RECLAIM, this::reclaim));
    loop.execute(() -> every(LoadLimits.INTERVAL, rooms.loads::look));
  }

  private void every(Duration interval, Runnable duty) {
    duty.run();
    loop.schedule(interval, () -> every(interval, duty));
  }

  /// A rarely written Region keeps its few entries for long, which pins everything written to the
  /// log after them.
  private void collectGarbage() {
    log.collectGarbage();
    if (log.diskBytes() > config.raftLogBytesMax()) {
      rooms.shortenLogs.accept(log.heldBackBy());
    }
  }

  /// A nearly full disk takes too few writes to trigger the engine's own compactions.
  private void reclaim() {
    if (rooms.disk.own() != DiskUsage.NORMAL) {
      rooms.reclaim.run();
    }
  }

  private record Space(long available, long total) {}

  private Space space() {
    try {
      var dir = config.dataDir();
      return new Space(env.disk().usableBytes(dir), env.disk().totalBytes(dir));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the disk space of " + config.dataDir(), e);
    }
  }

  private void lookAtDisk() {
    var space = space();
    var before = rooms.disk.own();
    rooms.disk.seen(space.available, space.total);
    var now = rooms.disk.own();
    long used = engine.statistics().getOrDefault("sst_bytes", 0L) + log.diskBytes();
    rooms.heartbeats.onSpace(
        new StoreHeartbeats.Space(space.total, space.available, used, now != DiskUsage.NORMAL));
    if (now != before) {
      logger
          .atWarn()
          .addKeyValue("store", store)
          .addKeyValue("availableBytes", space.available)
          .addKeyValue("reserveBytes", rooms.disk.reserveBytes(space.total))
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

  /// Sends PD a store heartbeat with the peer reports for unsafe recovery, after a short delay.
  void reportPeersSoon(Supplier<List<PeerReport>> peers) {
    loop.execute(() -> {
      if (!reportsPeers) {
        reportsPeers = true;
        loop.schedule(
            REPORT_PEERS,
            () -> {
              reportsPeers = false;
              placement.storeHeartbeat(rooms.heartbeats.report(), peers.get());
            });
      }
    });
  }

  @Override
  public void close() {
    loop.close();
  }
}
