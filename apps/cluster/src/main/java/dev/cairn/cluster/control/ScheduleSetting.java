package dev.cairn.cluster.control;

import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.backup.cluster.BackupScheduleClient.State;
import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.backup.schedule.BackupSchedule.Owner;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.cluster.plan.Step;
import java.util.Map;
import java.util.Optional;

/// Makes the cluster's backup schedule that of the topology. A topology without one leaves a
/// schedule that a command has set.
record ScheduleSetting(Map<String, String> keys, BackupScheduleClient client) {
  Optional<Setting> difference() {
    if (keys.isEmpty()) {
      return client.compare(null).owner() == Owner.TOPOLOGY
          ? Optional.of(
              new Setting(
                  new Step.Configure("remove the backup schedule, and keep its backups", true),
                  this::remove))
          : Optional.empty();
    }
    var wanted = BackupSchedule.parse(keys);
    var text =
        "set the backup schedule, with an interval of %s and a retention of %s"
            .formatted(DurationText.of(wanted.interval()), DurationText.of(wanted.retention()));
    return client.compare(wanted).state() == State.EQUAL
        ? Optional.empty()
        : Optional.of(new Setting(new Step.Configure(text, true), () -> set(wanted)));
  }

  private void remove() {
    var _ = client.remove(Owner.TOPOLOGY, /* keepLog= */ false);
  }

  /// All servers are up to date and ready by now. So there is no warning about a store that is
  /// down, and a refusal needs a correction.
  private void set(BackupSchedule wanted) {
    try {
      var _ = client.set(wanted, Owner.TOPOLOGY);
    } catch (CairnException e) {
      if (e instanceof UnavailableException || e.code() == ErrorCode.PD_UNREACHABLE) {
        throw e;
      }
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot set the backup schedule: " + e.getMessage(), e);
    }
  }
}
