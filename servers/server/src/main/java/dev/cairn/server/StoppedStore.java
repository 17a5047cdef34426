package dev.cairn.server;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.server.config.ComponentConfigs;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.recovery.Surveyor;
import dev.cairn.store.split.SplitReplay;
import java.io.IOException;
import java.nio.file.Path;

/// Surveys the data directory of a store that is not running.
public final class StoppedStore {
  private StoppedStore() {}

  /// Opens the directory as a start would, which includes replaying unflushed splits. Throws
  /// [CairnException] if it is in use or is not a store's.
  public static StoreSurvey survey(Disk disk, Path path) {
    var config = StoreServerConfig.DEFAULT.withDataDir(path);
    var engineDir = ComponentConfigs.engineDirectory(config);
    var logDir = ComponentConfigs.raftLogDirectory(config);
    if (!disk.exists(engineDir)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, path + " is not the data directory of a store");
    }
    if (!disk.exists(logDir)) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          path + " keeps its Raft log elsewhere; start the store, which then reports by itself");
    }
    var memory = StoreServer.plan(config);
    try (var dataDir = new DataDir(disk, path);
        var engine = RocksEngine.open(engineDir, ComponentConfigs.engine(config, memory));
        var log = SegmentRaftLog.open(disk, logDir, ComponentConfigs.raftLog(config, memory))) {
      SplitReplay.run(engine, log);
      return new Surveyor(engine, log, dataDir.hasKeyspaces(), dataDir.markedLevel())
          .survey("data directory " + path);
    } catch (IOException e) {
      throw DataDir.diskFailure(path, e);
    }
  }
}
