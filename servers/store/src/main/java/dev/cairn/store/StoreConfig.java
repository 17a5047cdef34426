package dev.cairn.store;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.CpuSaturation;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.AffordablePause;
import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.raft.RaftConfig;
import dev.cairn.store.config.RaftEngineSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.config.StorageSettings;
import dev.cairn.store.flow.FlowLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;

/// A store's settings, and the values derived from them that tests and the simulator replace.
///
/// @param engineDir a directory on the engine's disk, which is monitored
/// @param backlogBytesMax writes are rejected while more than this waits to be persisted or
///   applied. The index of the Raft log may take as much heap.
public record StoreConfig(
    Settings settings,
    Path engineDir,
    MultiRaftConfig multiRaft,
    Supplier<FlowLimits> flow,
    long backlogBytesMax) {
  private static final long UNCOMMITTED_BYTES_MAX = 64L << 20;
  private static final long OUTPUT_BYTES_MAX = 8L << 20;

  /// Well below the gRPC message limit of the smallest store.
  private static final long APPEND_BYTES_MAX = 8L << 20;

  public static StoreConfig of(Settings settings, long backlogBytesMax) {
    return new StoreConfig(
        settings,
        settings.get(StorageSettings.class).engineDirectory(),
        multiRaft(settings.get(RaftstoreSettings.class)),
        () -> FlowLimits.of(settings),
        backlogBytesMax);
  }

  private static MultiRaftConfig multiRaft(RaftstoreSettings raftstore) {
    var raft =
        new RaftConfig(
            raftstore.raftElectionTimeoutTicks(),
            raftstore.raftHeartbeatTicks(),
            Math.min(raftstore.raftMaxSizePerMsg().bytes(), APPEND_BYTES_MAX),
            raftstore.raftMaxInflightMsgs(),
            UNCOMMITTED_BYTES_MAX,
            OUTPUT_BYTES_MAX,
            true,
            true,
            false);
    return new MultiRaftConfig(
        raftstore.storePoolSize(),
        raftstore.applyPoolSize(),
        raftstore.raftBaseTickInterval(),
        raft,
        raftstore.hibernateRegions() ? 2 * raftstore.raftElectionTimeoutTicks() : 0,
        raftstore.notifyCapacity(),
        pacing(raftstore.proposalPauseMax()));
  }

  private static PacingPolicy pacing(Duration pauseMax) {
    var cpu = new CpuSaturation();
    return new PacingPolicy.Adaptive(
        pauseMax, new AffordablePause(SystemEnv.create().clock(), cpu::measure, pauseMax));
  }

  Path dataDir() {
    return settings.get(StorageSettings.class).dataDir();
  }

  Path logDir() {
    return settings.get(RaftEngineSettings.class).directory(settings.get(StorageSettings.class));
  }
}
