package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeapSizerTest {
  private final List<Long> limitsMib = new ArrayList<>();
  private long survivingMib;
  private long oldMib;
  private long collections;
  private final HeapSizer sizer =
      new HeapSizer(
          () -> survivingMib << 20,
          () -> oldMib << 20,
          () -> collections,
          bytes -> limitsMib.add(bytes >> 20),
          2,
          1024L << 20);

  private void survive(long... sizesMib) {
    for (long mib : sizesMib) {
      survivingMib = mib;
      sizer.adjust();
    }
  }

  @Test
  void theLimitFollowsLargeChangesInBothDirections() {
    survive(40, 50, 30, 400, 420, 40);
    assertThat(limitsMib).containsExactly(168L, 600L, 168L);
  }

  @Test
  void theOldGenerationAddsNoRoomForNewObjects() {
    oldMib = 60;
    survive(80);
    oldMib = 380;
    survive(400);
    assertThat(limitsMib).containsExactly(148L, 600L);
  }

  @Test
  void slowGrowthNeverReachesTheLimit() {
    for (long mib = 10; mib < 900; mib++) {
      survive(mib);
      assertThat(limitsMib.getLast()).isGreaterThanOrEqualTo(mib + 64);
    }
  }

  @Test
  void frequentCollectionsGetMoreRoomUntilTheyEnd() {
    for (int i = 0; i < 5; i++) {
      collections += 4;
      survive(40);
    }
    assertThat(limitsMib.getLast()).isEqualTo(1024);
    survive(new long[30]);
    assertThat(limitsMib.getLast()).isLessThanOrEqualTo(192);
  }

  @Test
  void aSteadyLoadGetsRoomForSeveralSeconds() {
    long allocatedMib = 0;
    for (int second = 0; second < 100; second++) {
      survive(40);
      allocatedMib += 100;
      if (allocatedMib >= limitsMib.getLast() - 40) {
        allocatedMib -= limitsMib.getLast() - 40;
        collections++;
      }
    }
    assertThat(collections).isLessThan(50);
    assertThat(limitsMib).allMatch(limit -> limit < 800);
  }

  @Test
  void theCyclesOfOneOldCollectionGetNoMoreRoom() {
    for (int cycles : new int[] {0, 1, 0, 3, 2, 0}) {
      collections += cycles;
      survive(40);
    }
    assertThat(limitsMib).containsExactly(168L);
  }

  @Test
  void aFullHeapGetsAllOfItAndNoMore() {
    survive(40, 600, 700, 1_000);
    assertThat(limitsMib).containsExactly(168L, 900L, 1024L);
  }
}
