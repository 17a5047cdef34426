package dev.cairn.store.corruption;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.DataKeys;
import java.util.List;
import java.util.TreeSet;

/// The Regions of this store that overlap a corrupt data file. They are found by key range, so the
/// answer follows splits and merges. Thread-safe.
public final class DamagedRegions {
  /// No Region has this id.
  private static final long CLAIM_ID = 0;

  private final PeerServices services;
  private volatile List<KeyRange> ranges = List.of();

  public DamagedRegions(PeerServices services) {
    this.services = services;
  }

  /// Sets the ranges of all corrupt files, in engine keys.
  public void setFileRanges(List<KeyRange> fileRanges) {
    ranges = fileRanges.stream().map(DataKeys::decode).toList();
  }

  /// The number of corrupt files.
  public int fileCount() {
    return ranges.size();
  }

  public boolean isDamaged(Region region) {
    var known = ranges;
    return !known.isEmpty() && known.stream().anyMatch(region.range()::overlaps);
  }

  /// The ids of the damaged Regions, ascending. A stalled peer counts even if its file was only
  /// misread, since it needs replacing too.
  public List<Long> ids() {
    var ids = new TreeSet<>(services.regions().stalled());
    if (!ranges.isEmpty()) {
      for (var delegate : services.regions().all()) {
        if (delegate.role().initialized() && isDamaged(delegate.region())) {
          ids.add(delegate.region().id());
        }
      }
    }
    return List.copyOf(ids);
  }

  /// Makes the peers that could not apply an entry ask PD whether they were removed. They have left
  /// Raft, so they cannot learn it from the leader.
  public void checkStalledPeers() {
    services
        .regions()
        .stalled()
        .forEach(
            region -> services.multiRaft().trySend(region, new LifecycleMessage.CheckStalled()));
  }

  /// Runs `work` if no peer has or is receiving data in a file's range, and keeps it so meanwhile.
  /// Call it from one thread only.
  public void runIfUnused(KeyRange fileRange, Runnable work) {
    var claim = new Region(CLAIM_ID, DataKeys.decode(fileRange), new Epoch(0, 0), List.of());
    if (services.regions().tryClaim(claim, List.of())) {
      // Not released on failure: the store then stops, and nothing may arrive in the range before.
      work.run();
      services.regions().release(CLAIM_ID);
    }
  }
}
