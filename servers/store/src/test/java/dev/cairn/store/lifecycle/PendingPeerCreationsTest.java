package dev.cairn.store.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingPeerCreationsTest {
  private static final long REGION = 7;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ManualClock clock = new ManualClock();
  private final PendingPeerCreations creations = new PendingPeerCreations(clock, TIMEOUT);
  private final List<String> events = new ArrayList<>();

  @Test
  void aMessageDoesNotCreateAPeerThatASplitWillCreate() {
    assertThat(creations.reserveForSplit(REGION, () -> true)).isTrue();
    assertThat(creations.runIfNotPending(REGION, () -> events.add("created"))).isFalse();
    creations.finishCreate(REGION, () -> events.add("born"));
    assertThat(creations.runIfNotPending(REGION, () -> events.add("created"))).isTrue();
    assertThat(events).containsExactly("born", "created");
  }

  @Test
  void aMessageDuringASplitIsDeliveredAfterCreation() {
    assertThat(creations.runAfterCreate(REGION, () -> false, () -> events.add("early"))).isFalse();
    creations.reserveForSplit(REGION, () -> true);
    assertThat(creations.runAfterCreate(REGION, () -> false, () -> events.add("first"))).isTrue();
    assertThat(creations.runAfterCreate(REGION, () -> false, () -> events.add("last"))).isTrue();
    assertThat(events).isEmpty();
    creations.finishCreate(REGION, () -> events.add("born"));
    assertThat(events).as("one is enough, the sender asks again").containsExactly("born", "last");
  }

  @Test
  void aMessageBeforeASplitIsDeliveredAfterCreation() {
    assertThat(creations.runAfterCreate(REGION, () -> true, () -> events.add("first"))).isTrue();
    assertThat(creations.runAfterCreate(REGION, () -> true, () -> events.add("last"))).isTrue();
    creations.reserveForSplit(REGION, () -> true);
    creations.finishCreate(REGION, () -> events.add("born"));
    assertThat(events).containsExactly("born", "last");
  }

  /// The Region may have been merged or removed elsewhere, so that no split will ever create it.
  @Test
  void waitingForAnUnknownSplitTimesOut() {
    assertThat(creations.runAfterCreate(REGION, () -> true, () -> events.add("first"))).isTrue();
    clock.advanceMonotonic(TIMEOUT);
    assertThat(creations.runAfterCreate(REGION, () -> true, () -> events.add("last"))).isTrue();
    clock.advanceMonotonic(Duration.ofNanos(1));
    assertThat(creations.runAfterCreate(REGION, () -> true, () -> events.add("late"))).isFalse();
  }

  @Test
  void theOldestEarlyMessagesAreDropped() {
    for (long region = 0; region < 10_000; region++) {
      long regionId = region;
      creations.runAfterCreate(region, () -> true, () -> events.add("asked " + regionId));
    }
    for (long region : new long[] {0, 9_999}) {
      creations.reserveForSplit(region, () -> true);
      creations.finishCreate(region, () -> {});
    }
    assertThat(events).containsExactly("asked 9999");
  }

  @Test
  void aPendingPeerIsNotDestroyedBeforeItIsCreated() {
    creations.reserveForSplit(REGION, () -> true);
    assertThat(creations.beginDestroy(REGION)).isFalse();
    creations.finishCreate(REGION, () -> events.add("born"));
    assertThat(creations.beginDestroy(REGION)).isTrue();
    assertThat(creations.beginDestroy(REGION)).as("once").isFalse();
  }

  @Test
  void noPeerIsCreatedWhileOneIsBeingDestroyed() {
    creations.beginDestroy(REGION);
    assertThat(creations.reserveForSplit(REGION, () -> true)).isFalse();
    assertThat(creations.runIfNotPending(REGION, () -> events.add("created"))).isFalse();
    creations.finishDestroy(REGION, () -> events.add("gone"));
    assertThat(creations.runIfNotPending(REGION, () -> events.add("created"))).isTrue();
    assertThat(events).containsExactly("gone", "created");
  }

  @Test
  void aSplitPeerThatTheStoreRejectsIsNotPending() {
    assertThat(creations.reserveForSplit(REGION, () -> false)).isFalse();
    assertThat(creations.runIfNotPending(REGION, () -> events.add("created"))).isTrue();
  }
}
