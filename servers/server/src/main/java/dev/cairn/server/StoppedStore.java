package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.encryption.DataEncryption;
import dev.cairn.engine.encryption.EncryptionSettings;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.net.access.BlockFile;
import dev.cairn.net.recovery.StoreSurvey;
import dev.cairn.server.config.EngineConfigs;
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
  ///
  /// @param settings has the master key, if the directory is encrypted
  public static StoreSurvey survey(Env env, Path path, EncryptionSettings settings) {
    var disk = env.disk();
    var config = StoreServerConfig.DEFAULT.withDataDir(path);
    var engineDir = config.storage().engineDirectory();
    var logDir = config.raftLogDirectory();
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
    try (var encryption = DataEncryption.load(env, config.encryptedPaths(), settings);
        var dataDir = new DataDir(disk, path)) {
      var files = encryption.openUnconverted();
      try (var engine = RocksEngine.open(files, engineDir, EngineConfigs.engine(config, memory));
          var log = SegmentRaftLog.open(files, logDir, EngineConfigs.raftLog(config, memory))) {
        SplitReplay.run(engine, log);
        return new Surveyor(
                engine,
                log,
                dataDir.hasKeyspaces(),
                dataDir.markedLevel(),
                BlockFile.in(disk, path).read())
            .survey("data directory " + path);
      }
    } catch (IOException e) {
      throw DataDir.diskFailure(path, e);
    }
  }
}
