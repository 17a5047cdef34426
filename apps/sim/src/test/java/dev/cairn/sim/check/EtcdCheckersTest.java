package dev.cairn.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.check.EtcdLeaseChecker.Expiry;
import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import dev.cairn.sim.check.EtcdRevisionChecker.RevisionResponse;
import dev.cairn.sim.check.EtcdWatchChecker.WatchHistory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EtcdCheckersTest {
  private static Change put(long revision, String key) {
    return new Change(revision, key, Optional.of("at " + revision));
  }

  private static RevisionResponse wrote(long invokedAt, long completedAt, long revision) {
    return new RevisionResponse(
        1, invokedAt, completedAt, revision, true, List.of(put(revision, "a")));
  }

  private static RevisionResponse read(long invokedAt, long completedAt, long revision) {
    return new RevisionResponse(2, invokedAt, completedAt, revision, false, List.of());
  }

  private static String violatedInvariant(Optional<Anomaly> anomaly) {
    return anomaly.map(Anomaly::invariant).orElse("");
  }

  @Test
  void concurrentRequestsMayGetRevisionsInAnyOrder() {
    assertThat(EtcdRevisionChecker.findAnomaly(List.of())).isEmpty();
    assertThat(
            EtcdRevisionChecker.findAnomaly(List.of(wrote(1, 5, 3), wrote(2, 4, 2), read(3, 6, 2))))
        .isEmpty();
    assertThat(
            EtcdRevisionChecker.findAnomaly(List.of(wrote(1, 2, 2), read(3, 4, 2), wrote(5, 6, 3))))
        .isEmpty();
  }

  @Test
  void aDuplicateRevisionIsDetected() {
    assertThat(
            violatedInvariant(
                EtcdRevisionChecker.findAnomaly(List.of(wrote(1, 2, 2), wrote(1, 3, 2)))))
        .isEqualTo("a revision is assigned once");
    var other = new Change(2, "a", Optional.of("something else"));
    var shown = new RevisionResponse(2, 1, 3, 4, false, List.of(other));
    assertThat(violatedInvariant(EtcdRevisionChecker.findAnomaly(List.of(wrote(1, 2, 2), shown))))
        .isEqualTo("a revision is assigned once");
  }

  @Test
  void aRevisionRegressionIsDetected() {
    assertThat(
            violatedInvariant(
                EtcdRevisionChecker.findAnomaly(List.of(wrote(1, 2, 7), read(3, 4, 6)))))
        .isEqualTo("revisions increase");
    assertThat(
            violatedInvariant(
                EtcdRevisionChecker.findAnomaly(List.of(read(1, 2, 7), wrote(3, 4, 7)))))
        .isEqualTo("revisions increase");
  }

  @Test
  void aWatchMustDeliverEachChangeOnceInOrder() {
    var changes = List.of(put(2, "a"), put(3, "b"), put(3, "a"), put(5, "a"), put(4, "other"));
    assertThat(watched(changes, put(3, "b"), put(3, "a"))).isEmpty();
    assertThat(watched(changes, put(3, "a"))).isEqualTo("a watch misses no change");
    assertThat(watched(changes, put(3, "b"), put(3, "a"), put(3, "b")))
        .isEqualTo("a watch delivers each change once, in order");
    assertThat(watched(changes, put(4, "a"), put(3, "b")))
        .isEqualTo("a watch delivers each change once, in order");
    assertThat(watched(changes, put(2, "a"), put(3, "b"), put(3, "a")))
        .isEqualTo("a watch delivers each change once, in order");
  }

  /// Checks a watch on keys a and b from revision 3 to 4.
  private static String watched(List<Change> changes, Change... received) {
    var ofBoth =
        changes.stream()
            .map(one -> new Change(one.revision(), "k/" + one.key(), one.value()))
            .map(one -> one.key().equals("k/other") ? put(one.revision(), "other") : one)
            .toList();
    var reported =
        List.of(received).stream()
            .map(one -> new Change(one.revision(), "k/" + one.key(), one.value()))
            .toList();
    return violatedInvariant(
        EtcdWatchChecker.findAnomaly(List.of(new WatchHistory(1, "k/", 3, 4, reported)), ofBoth));
  }

  @Test
  void aLeaseMustLastForItsTtlAndThenExpire() {
    assertThat(EtcdLeaseChecker.findAnomaly(List.of(new Expiry(1, 7, 5, 5, true)))).isEmpty();
    assertThat(
            violatedInvariant(EtcdLeaseChecker.findAnomaly(List.of(new Expiry(1, 7, 5, 4, true)))))
        .isEqualTo("a lease never expires early");
    assertThat(
            violatedInvariant(
                EtcdLeaseChecker.findAnomaly(List.of(new Expiry(1, 7, 5, 90, false)))))
        .isEqualTo("an expired lease's keys are deleted");
  }
}
