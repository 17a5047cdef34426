package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import kvproto.cairnpb.BackupRunGrant;
import kvproto.cairnpb.BackupRunReport;
import kvproto.cairnpb.BackupScheduleHeartbeatResponse;
import org.junit.jupiter.api.Test;

final class ScheduleLeaseTest {
  private final ManualClock clock = new ManualClock();
  private long leaseMillis = 20_000;
  private Duration responseDelay = Duration.ZERO;
  private BackupRunReport lastReport = BackupRunReport.getDefaultInstance();
  private final ScheduleLease lease =
      new ScheduleLease(
          BackupRunGrant.newBuilder().setRunId(1).build(),
          clock,
          request -> {
            lastReport = request.getReport();
            clock.advance(responseDelay);
            return BackupScheduleHeartbeatResponse.newBuilder().setLeaseMs(leaseMillis).build();
          });
  private final ExternalStorage storage = lease.guard(new MemoryStorage());

  @Test
  void aRunThatWasPausedPastItsLeaseChangesNothing() {
    storage.write("kept", new byte[1]);
    clock.advance(Duration.ofMinutes(1));
    leaseMillis = 0;

    assertThatThrownBy(() -> storage.delete("kept"))
        .isInstanceOf(ScheduleLease.LostException.class);
    assertThatThrownBy(() -> storage.write("new", new byte[1]))
        .isInstanceOf(ScheduleLease.LostException.class);
    assertThat(storage.list("")).containsExactly("kept");
  }

  @Test
  void aRunThatHangsFailsAndGivesUpItsLease() {
    lease.progress().setUnfinishedPath("full");
    var _ = lease.report("verification");
    for (int i = 0; i < 3; i++) {
      clock.advance(Duration.ofMinutes(10));
      assertThat(lease.renew()).isTrue();
      assertThat(storage.read("file")).isNull();
    }

    clock.advance(Duration.ofMinutes(16));

    assertThat(lease.renew()).isFalse();
    assertThat(lastReport.getFinished()).isTrue();
    assertThat(lastReport.getError()).startsWith("verification: no progress for 15m");
    assertThat(lastReport.getProgress().getUnfinishedPath()).isEqualTo("full");
    assertThatThrownBy(() -> storage.delete("file"))
        .isInstanceOf(ScheduleLease.LostException.class);
  }

  @Test
  void aLateResponseDoesNotExtendTheLease() {
    responseDelay = Duration.ofMinutes(1);
    assertThat(lease.renew()).isTrue();
    leaseMillis = 0;

    assertThatThrownBy(lease::check).isInstanceOf(ScheduleLease.LostException.class);
  }
}
