package dev.cairn.server;

import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.rocks.DataFiles;
import dev.cairn.engine.rocks.ReadCompactor;
import dev.cairn.engine.rocks.RepairableEngine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.SlowScanCompactor;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.server.config.EngineConfigs;
import dev.cairn.server.corruption.CorruptFileRepair;
import dev.cairn.server.extension.Teardown;
import dev.cairn.store.lifecycle.StoredData;
import dev.cairn.store.region.EngineProbe;
import dev.cairn.store.split.SplitReplay;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// Owns a store's RocksDB engine and Raft log.
final class StorageComponent implements AutoCloseable {
  private final RocksEngine engine;
  private final DataFiles dataFiles;
  private final EngineProbe probe;
  private final RaftLog raftLog;
  private final Teardown teardown;

  /// Opens both, replays unflushed splits, and checks that existing data has the configured raw
  /// format.
  ///
  /// @param hasFailed whether the store has failed, in which case closing does not flush
  StorageComponent(ServerContext context, DataDir dataDir, BooleanSupplier hasFailed)
      throws IOException {
    var config = context.config();
    var memory = context.memory();
    try (var opened = new Teardown()) {
      var descriptors =
          ConnectionLimit.ofProcess().reserveForStore(config.rocksdb().maxOpenFiles());
      opened.push("file descriptors", descriptors::run);
      var repairable =
          RepairableEngine.open(
              context.env().disk(),
              config.storage().engineDirectory(),
              EngineConfigs.engine(config, memory),
              CorruptFileRepair::isInUse);
      opened.push("engine", repairable::close);
      var rocks = repairable.engine();
      opened.push("engine flush", () -> flushUnlessFailed(rocks, hasFailed));
      var engineOptions = new EngineOptionsUpdater(rocks, memory);
      opened.push("engine options", engineOptions::close);
      context.settings().follow(engineOptions::update);
      dataFiles = repairable.files();
      var loop = context.unwatchedEnv().loops().open("slow-scan-compactor", context.onFatal());
      var compactor = SlowScanCompactor.start(rocks, context.env().clock(), loop);
      opened.push("slow scan compactor", compactor::close);
      var readLoop = context.unwatchedEnv().loops().open("read-compactor", context.onFatal());
      opened.push("read compactor", readLoop::close);
      ReadCompactor.start(rocks, readLoop);
      probe = new EngineProbe(rocks);
      opened.push("engine probe", probe::close);
      var log =
          SegmentRaftLog.open(
              context.env().disk(),
              config.raftLogDirectory(),
              EngineConfigs.raftLog(config, memory));
      opened.push("Raft log", log::close);
      SplitReplay.run(rocks, log);
      dataDir.checkRawFormat(config.storage().rawFormat(), () -> StoredData.exists(rocks, log));
      engine = rocks;
      raftLog = log;
      teardown = opened.transfer();
    }
  }

  /// Flushes first, so that the next start has little of the log to replay.
  private static void flushUnlessFailed(Engine engine, BooleanSupplier hasFailed) {
    if (!hasFailed.getAsBoolean()) {
      engine.flush();
    }
  }

  RocksEngine engine() {
    return engine;
  }

  DataFiles dataFiles() {
    return dataFiles;
  }

  EngineProbe probe() {
    return probe;
  }

  RaftLog raftLog() {
    return raftLog;
  }

  @Override
  public void close() {
    teardown.close();
  }
}
