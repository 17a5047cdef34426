package dev.cairn.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.region.LocalPeerState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// While a store was down, two of its Regions were merged into a target, which then split inside
/// the first of them. The target's snapshot arrives first.
final class SnapshotOverlapResolverTest {
  private static final Region FIRST = region(1, "a", "m");
  private static final Region SECOND = region(2, "m", "p");
  private static final Region TARGET = region(3, "g", "z");
  private static final Region SPLIT_OFF = region(4, "a", "g");
  private static final List<Long> SOURCES = List.of(FIRST.id(), SECOND.id());

  private final RegionMap regions = new RegionMap();
  private final List<Long> stopRequests = new ArrayList<>();
  private final Map<Region, List<LocalPeerState>> installing = new HashMap<>();
  private final SnapshotOverlapResolver resolver =
      new SnapshotOverlapResolver(regions, stopRequests::add);

  private static Region region(long id, String start, String end) {
    return new Region(id, new KeyRange(Key.of(start), Key.of(end)), new Epoch(1, 1), List.of());
  }

  private static LocalPeerState peerOf(Region region) {
    return new LocalPeerState(LocalPeerState.Phase.NORMAL, region, 10 + region.id());
  }

  private void accept(Region snapshot) {
    assertThat(regions.tryClaim(snapshot, SOURCES)).isTrue();
    resolver.resolve(snapshot, SOURCES, sources -> installing.put(snapshot, sources));
  }

  @BeforeEach
  void acceptTheTarget() {
    regions.onRelease(resolver::onRangesChanged);
    regions.claim(FIRST);
    regions.claim(SECOND);
    accept(TARGET);
  }

  @Test
  void noOtherSnapshotEntersTheRangeOfASourceUntilItsDataIsDeleted() {
    assertThat(stopRequests).isEqualTo(SOURCES);
    resolver.onPeerStopped(peerOf(FIRST));
    assertThat(installing).isEmpty();
    assertThat(regions.tryClaim(SPLIT_OFF, List.of())).isFalse();

    resolver.onPeerStopped(peerOf(SECOND));
    assertThat(installing.get(TARGET)).containsExactly(peerOf(FIRST), peerOf(SECOND));
    assertThat(regions.tryClaim(SPLIT_OFF, List.of())).isFalse();

    resolver.onReplaced(installing.get(TARGET));
    assertThat(regions.tryClaim(SPLIT_OFF, List.of())).isTrue();
  }

  @Test
  void ofTwoSnapshotsThatAbsorbedASourceOnlyOneDeletesIt() {
    accept(SPLIT_OFF);
    resolver.onPeerStopped(peerOf(FIRST));
    resolver.onPeerStopped(peerOf(SECOND));
    // Each snapshot has asked it to stop.
    resolver.onPeerStopped(peerOf(FIRST));
    assertThat(installing).containsOnlyKeys(TARGET);

    resolver.onReplaced(installing.get(TARGET));
    assertThat(installing.get(SPLIT_OFF)).isEmpty();
  }
}
