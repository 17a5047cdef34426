package dev.cairn.store.health;

import java.nio.file.Path;
import java.util.function.Supplier;

/// The disks that a store monitors, and their thresholds.
///
/// @param logDir the directory of the Raft log
/// @param dataDir the directory of the engine
/// @param thresholds may change at any time
public record DiskMonitorConfig(Path logDir, Path dataDir, Supplier<DiskThresholds> thresholds) {}
