package dev.cairn.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BackupHistoriesTest {
  private static final Optional<String> ABSENT = Optional.empty();
  private static final Optional<String> ONE = Optional.of("1");
  private static final Optional<String> TWO = Optional.of("2");

  private final CommitHistory commits = new CommitHistory();
  private final RawWriteHistory raw = new RawWriteHistory();

  @Test
  void anImportedKeyExistsFromItsAcknowledgementUntilItsDeletionBegins() {
    var history = new BreakKeyHistory();
    history.beginWrite("k", "v", 10);
    history.acknowledgeWrite("k", 20);
    history.beginRemoval("k"::equals, 30);
    history.acknowledgeRemoval("k"::equals, 40);

    assertThat(history.valuesAt("k", 9)).containsOnly(Optional.empty());
    assertThat(history.valuesAt("k", 19)).containsOnly(Optional.empty(), Optional.of("v"));
    assertThat(history.valuesAt("k", 29)).containsOnly(Optional.of("v"));
    assertThat(history.valuesAt("k", 39)).containsOnly(Optional.empty(), Optional.of("v"));
    assertThat(history.valuesAt("k", 40)).containsOnly(Optional.empty());
  }

  @Test
  void anUndeterminedImportMayFollowALaterDeletion() {
    var history = new BreakKeyHistory();
    history.beginWrite("k", "v", 10);
    history.beginRemoval("k"::equals, 30);
    history.acknowledgeRemoval("k"::equals, 40);

    assertThat(history.valuesAt("k", 50)).containsOnly(Optional.empty(), Optional.of("v"));
  }

  @Test
  void aCommitIsVisibleFromItsTimestampOn() {
    commits.addCommitted(20, Map.of("k", ABSENT));
    commits.addCommitted(10, Map.of("k", ONE));
    assertThat(commits.valuesAt("k", 9)).containsExactly(ABSENT);
    assertThat(commits.valuesAt("k", 10)).containsExactly(ONE);
    assertThat(commits.valuesAt("k", 20)).containsExactly(ABSENT);
  }

  @Test
  void anUndeterminedCommitIsPossibleFromItsStartUntilTheNextCommit() {
    commits.addUndetermined(10, Map.of("k", ONE));
    commits.addCommitted(20, Map.of("k", TWO));
    assertThat(commits.valuesAt("k", 10)).containsExactly(ABSENT);
    assertThat(commits.valuesAt("k", 11)).containsExactly(ABSENT, ONE);
    assertThat(commits.valuesAt("k", 20)).containsExactly(TWO);
  }

  @Test
  void aRawValueIsNeitherFromTheFutureNorOlderThanAFlush() {
    var first = raw.invoke("k", ONE, 10);
    first.acknowledge(1);
    first.markBackedUp(15);
    raw.invoke("k", TWO, 20).acknowledge(1);
    assertThat(raw.valuesAt("k", 10)).containsExactly(ABSENT);
    assertThat(raw.valuesAt("k", 14)).containsExactly(ABSENT, ONE);
    assertThat(raw.valuesAt("k", 15)).containsExactly(ONE);
    assertThat(raw.valuesAt("k", 21)).containsExactly(ONE, TWO);
  }

  @Test
  void anUnacknowledgedRawWriteMayOvertakeLaterOnesUnlessItIsDiscarded() {
    var unknown = raw.invoke("k", ONE, 10);
    var later = raw.invoke("k", TWO, 20);
    later.acknowledge(7);
    assertThat(raw.lastAcknowledged(store -> store == 7)).containsExactly(later);
    assertThat(raw.lastAcknowledged(store -> store == 8)).isEmpty();
    assertThat(raw.valuesSince(later)).containsExactly(ONE, TWO);
    raw.discard(unknown);
    assertThat(raw.valuesSince(later)).containsExactly(TWO);
  }
}
