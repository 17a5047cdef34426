package dev.cairn.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.store.config.StorageSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiskUsageTrackerTest {
  private static final long GIB = 1L << 30;

  private final DiskUsageTracker tracker =
      new DiskUsageTracker(
          1,
          Settings.defaultsWith(ConfigRecords.with(StorageSettings.DEFAULT, "reserve-space=5GiB")));

  private static Region regionOn(long... stores) {
    var peers = new ArrayList<Peer>();
    for (long store : stores) {
      peers.add(new Peer(100 + store, store, Peer.Role.VOTER));
    }
    return new Region(7, KeyRange.ALL, new Epoch(1, 1), peers);
  }

  @Test
  void theReserveIsATenthOfASmallDisk() {
    assertThat(tracker.reserveBytes(20 * GIB)).isEqualTo(2 * GIB);
    assertThat(tracker.reserveBytes(500 * GIB)).isEqualTo(5 * GIB);
  }

  @Test
  void rejectsNewDataBelowTheReserveAndAllWritesBelowHalfOfIt() {
    tracker.updateLocalSpace(5 * GIB, 500 * GIB);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.NORMAL);
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.NORMAL)).isNull();

    tracker.updateLocalSpace(5 * GIB - 1, 500 * GIB);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.ALMOST_FULL);
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.NORMAL))
        .isInstanceOfSatisfying(
            RegionError.DiskFull.class, full -> assertThat(full.stores()).containsExactly(1L));
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.ALMOST_FULL)).isNull();
    assertThat(tracker.acceptsEntries()).isTrue();

    tracker.updateLocalSpace(5 * GIB / 2 - 1, 500 * GIB);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.ALREADY_FULL);
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.ALMOST_FULL)).isNotNull();
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.ALREADY_FULL)).isNull();
    assertThat(tracker.acceptsEntries()).isFalse();

    tracker.updateLocalSpace(6 * GIB, 500 * GIB);
    assertThat(tracker.checkWrite(regionOn(1), DiskUsage.NORMAL)).isNull();
  }

  @Test
  void writesBetweenDiskChecksAreLimitedToTheHeadroom() {
    tracker.updateLocalSpace(6 * GIB, 500 * GIB);
    tracker.onWriteAccepted(GIB / 4);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.NORMAL);
    tracker.onWriteAccepted(1);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.ALMOST_FULL);
    tracker.updateLocalSpace(6 * GIB, 500 * GIB);
    assertThat(tracker.localUsage()).isEqualTo(DiskUsage.NORMAL);
  }

  @Test
  void withoutAReserveNothingIsRefused() {
    var none =
        new DiskUsageTracker(
            1,
            Settings.defaultsWith(ConfigRecords.with(StorageSettings.DEFAULT, "reserve-space=0")));
    none.updateLocalSpace(0, 500 * GIB);
    assertThat(none.localUsage()).isEqualTo(DiskUsage.NORMAL);
  }

  @Test
  void aLeaderRejectsWritesWithoutAQuorumThatHasSpace() {
    tracker.updateRemoteUsage(2, DiskUsage.ALREADY_FULL);
    tracker.updateRemoteUsage(3, DiskUsage.ALMOST_FULL);
    assertThat(tracker.checkWrite(regionOn(1, 2, 3), DiskUsage.NORMAL)).isNull();

    tracker.updateRemoteUsage(3, DiskUsage.ALREADY_FULL);
    assertThat(tracker.checkWrite(regionOn(1, 2, 3), DiskUsage.NORMAL))
        .isEqualTo(new RegionError.DiskFull(List.of(2L, 3L), "disks of stores [2, 3] are full"));
    assertThat(tracker.checkWrite(regionOn(1, 4, 5), DiskUsage.NORMAL)).isNull();

    tracker.updateRemoteUsage(2, DiskUsage.NORMAL);
    assertThat(tracker.checkWrite(regionOn(1, 2, 3), DiskUsage.NORMAL)).isNull();
  }

  @Test
  void learnersDoNotCount() {
    tracker.updateRemoteUsage(3, DiskUsage.ALREADY_FULL);
    var region =
        new Region(
            7,
            KeyRange.ALL,
            new Epoch(1, 1),
            List.of(
                new Peer(101, 1, Peer.Role.VOTER),
                new Peer(102, 2, Peer.Role.VOTER),
                new Peer(103, 3, Peer.Role.LEARNER)));
    assertThat(tracker.checkWrite(region, DiskUsage.NORMAL)).isNull();
  }
}
