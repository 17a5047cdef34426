package dev.cairn.store.disk;

import dev.cairn.base.config.Settings;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.config.StorageSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Tracks the disk usage of this store and the usage that other stores report, and rejects writes
/// when space runs low.
///
/// | local free space | rejected |
/// |---|---|
/// | below the reserve | writes that add data, and incoming snapshots |
/// | below half the reserve | all client writes, and entries from remote leaders |
///
/// A store that rejects entries cannot be part of a quorum, so a leader also rejects writes when
/// too few voters have space.
///
/// Thread-safe.
public final class DiskUsageTracker {
  /// The reserve is at most the disk size divided by this.
  private static final int RESERVE_DIVISOR = 10;

  /// Disk bytes that a written byte may soon occupy: in the log, in a file, in that file's
  /// compaction output, and once more before the old file is deleted.
  private static final int SPACE_AMPLIFICATION = 4;

  private final long store;
  private final Settings settings;
  private final ConcurrentHashMap<Long, DiskUsage> remoteUsage = new ConcurrentHashMap<>();
  private volatile DiskUsage localUsage = DiskUsage.NORMAL;

  /// Free bytes above the reserve at the last disk check, minus the writes accepted since.
  private final AtomicLong headroomBytes = new AtomicLong(Long.MAX_VALUE);

  /// Lets writes skip the per-peer check while no other store is full.
  private volatile boolean anyRemoteFull;

  /// Tracks the disk of `store`, keeping up to `storage.reserve-space` free.
  public DiskUsageTracker(long store, Settings settings) {
    this.store = store;
    this.settings = settings;
  }

  /// The usage level of this store's disk.
  public DiskUsage localUsage() {
    return localUsage;
  }

  /// The reserved space on a disk of the given size.
  public long reserveBytes(long totalBytes) {
    long configured = settings.get(StorageSettings.class).reserveSpace().bytes();
    return Math.min(configured, totalBytes / RESERVE_DIVISOR);
  }

  /// Records the result of a disk space check.
  public void updateLocalSpace(long availableBytes, long totalBytes) {
    long reserve = reserveBytes(totalBytes);
    headroomBytes.set(reserve == 0 ? Long.MAX_VALUE : availableBytes - reserve);
    if (availableBytes >= reserve) {
      localUsage = DiskUsage.NORMAL;
    } else {
      localUsage = availableBytes >= reserve / 2 ? DiskUsage.ALMOST_FULL : DiskUsage.ALREADY_FULL;
    }
  }

  /// Accounts for an accepted write, so that the writes between two disk checks do not exceed the
  /// space above the reserve.
  public void onWriteAccepted(long bytes) {
    if (headroomBytes.addAndGet(-bytes * SPACE_AMPLIFICATION) < 0
        && localUsage == DiskUsage.NORMAL) {
      localUsage = DiskUsage.ALMOST_FULL;
    }
  }

  /// Records the disk usage that another store reported.
  public void updateRemoteUsage(long other, DiskUsage usage) {
    if (remoteUsage.get(other) != usage) {
      remoteUsage.put(other, usage);
      anyRemoteFull = remoteUsage.containsValue(DiskUsage.ALREADY_FULL);
    }
  }

  /// Whether this store accepts log entries from remote leaders.
  public boolean acceptsEntries() {
    return localUsage != DiskUsage.ALREADY_FULL;
  }

  /// Returns the error for a write that is allowed up to usage level `allowedUsage`, or null to
  /// accept it.
  public @Nullable RegionError checkWrite(Region region, DiskUsage allowedUsage) {
    if (localUsage.compareTo(allowedUsage) > 0) {
      return new RegionError.DiskFull(
          List.of(store), "free disk space of store " + store + " is below the reserve");
    }
    return anyRemoteFull ? checkQuorumSpace(region) : null;
  }

  private @Nullable RegionError checkQuorumSpace(Region region) {
    int voters = 0;
    var full = new ArrayList<Long>();
    for (var peer : region.peers()) {
      if (!peer.isLearner()) {
        voters++;
        if (peer.store() != store && remoteUsage.get(peer.store()) == DiskUsage.ALREADY_FULL) {
          full.add(peer.store());
        }
      }
    }
    return voters - full.size() > voters / 2
        ? null
        : new RegionError.DiskFull(full, "disks of stores " + full + " are full");
  }
}
