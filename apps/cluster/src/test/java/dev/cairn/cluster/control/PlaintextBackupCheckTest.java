package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.schedule.BackupSchedule;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PlaintextBackupCheckTest {
  private static final BackupSchedule PLAIN = BackupSchedule.parse(Map.of("storage", "/backups"));
  private static final BackupSchedule SSE =
      BackupSchedule.parse(Map.of("storage", "s3://bucket/a?sse=aws:kms"));

  @Test
  void aNewPlaintextScheduleIsRefused() {
    assertThat(new PlaintextBackupCheck(PLAIN, null, null).refusal(false)).isPresent();
  }

  @Test
  void aRunningPlaintextSchedulePreventsAnUpgradeButNoRepair() {
    assertThat(new PlaintextBackupCheck(null, PLAIN, null).refusal(false)).isEmpty();
    assertThat(new PlaintextBackupCheck(null, PLAIN, null).refusal(true)).isPresent();
  }

  @Test
  void aScheduleGetsItsEncryptionBeforeAnUpgradeAndNotWithIt() {
    assertThat(new PlaintextBackupCheck(SSE, PLAIN, null).refusal(false)).isEmpty();
    assertThat(new PlaintextBackupCheck(SSE, PLAIN, null).refusal(true)).isPresent();
  }

  @Test
  void aLogWithoutAKeyPassesOnlyIfAScheduleWithSseHasStartedIt() {
    assertThat(new PlaintextBackupCheck(null, null, "s3://bucket/log").refusal(true)).isPresent();
    assertThat(new PlaintextBackupCheck(null, SSE, "s3://bucket/log").refusal(true)).isPresent();
    assertThat(new PlaintextBackupCheck(null, SSE, "s3://bucket/a/log-1").refusal(true)).isEmpty();
  }
}
