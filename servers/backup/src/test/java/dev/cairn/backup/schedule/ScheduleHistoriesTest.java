package dev.cairn.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageConfig;
import java.util.List;
import kvproto.cairnpb.BackupHistoryRecord;
import org.junit.jupiter.api.Test;

final class ScheduleHistoriesTest {
  private static final long CLUSTER = 7;
  private static final long LATEST = Long.MAX_VALUE;

  private final MemoryStorage root = new MemoryStorage();
  private final ScheduleHistories histories =
      new ScheduleHistories(root, new StorageConfig("/backups", ""), _ -> new MemoryStorage());

  private void backUp(long id, long ts, Retention.State state) {
    new ScheduleCatalog(root, id)
        .put(
            new ScheduleCatalog.FullEntry(
                "full-20260101T000000Z-%08x".formatted(ts),
                state,
                ts,
                ts,
                0,
                /* hasManifestParts= */ false));
  }

  private void backUp(long id, long ts) {
    backUp(id, ts, Retention.State.GOOD);
  }

  private void begin(long id, boolean isElsewhere) {
    histories.recordOrigin(
        CLUSTER,
        BackupHistoryRecord.newBuilder()
            .setId(id)
            .setCause("of a test")
            .setElsewhere(isElsewhere)
            .build());
  }

  @Test
  void theTimeChoosesAmongHistoriesThatFollowEachOther() {
    backUp(CLUSTER, 10);
    begin(9, false);
    backUp(9, 20);
    begin(3, false);
    backUp(3, 30, Retention.State.UNFINISHED);
    assertThat(histories.choose(0, LATEST).isSuperseded()).isTrue();
    backUp(3, 30);

    for (long wanted : new long[] {0, CLUSTER}) {
      assertThat(histories.choose(wanted, 15).id()).isEqualTo(CLUSTER);
      assertThat(histories.choose(wanted, 25).id()).isEqualTo(9);
      assertThat(histories.choose(wanted, LATEST))
          .isEqualTo(new ScheduleHistories.Choice(3, false, List.of()));
    }
    assertThat(histories.choose(9, LATEST).isSuperseded()).isTrue();
    assertThat(histories.choose(9, LATEST).id()).isEqualTo(9);
  }

  @Test
  void aHistoryOnOtherServersMustBeNamed() {
    backUp(CLUSTER, 10);
    begin(9, true);
    backUp(9, 20);

    assertMustBeNamed();
  }

  @Test
  void aHistoryWhoseOriginalGoesOnMustBeNamed() {
    backUp(CLUSTER, 10);
    begin(9, false);
    backUp(CLUSTER, 15);
    begin(9, false);
    backUp(9, 20);

    assertMustBeNamed();
  }

  @Test
  void aClusterReadsOnlyItsOwnHistoryAndThoseThatItFollows() {
    backUp(CLUSTER, 10);
    begin(9, false);
    backUp(9, 20);
    begin(3, true);
    backUp(3, 30);

    assertThat(histories.chooseOwn(9, 15).id()).isEqualTo(CLUSTER);
    assertThat(histories.chooseOwn(9, 35).id()).isEqualTo(9);
    assertThat(histories.chooseOwn(CLUSTER, 35).id()).isEqualTo(CLUSTER);
    assertThat(histories.chooseOwn(3, 35).id()).isEqualTo(3);
    assertThatThrownBy(() -> histories.chooseOwn(3, 25)).hasMessageContaining("own history");
    backUp(CLUSTER, 40);
    assertThatThrownBy(() -> histories.chooseOwn(9, 15)).hasMessageContaining("own history");
  }

  private void assertMustBeNamed() {
    assertThatThrownBy(() -> histories.choose(0, LATEST))
        .hasMessageContainingAll("--cluster-id", "because of a test");
    assertThat(histories.choose(CLUSTER, LATEST).id()).isEqualTo(CLUSTER);
    assertThat(histories.choose(9, LATEST).id()).isEqualTo(9);
  }
}
