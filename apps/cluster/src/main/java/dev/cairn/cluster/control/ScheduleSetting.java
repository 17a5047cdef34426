package dev.cairn.cluster.control;

import dev.cairn.backup.cluster.BackupScheduleClient;
import dev.cairn.backup.cluster.BackupScheduleClient.LogEnd;
import dev.cairn.backup.cluster.BackupScheduleClient.State;
import dev.cairn.backup.schedule.BackupSchedule;
import dev.cairn.backup.schedule.BackupSchedule.Owner;
import dev.cairn.backup.schedule.ScheduleChange;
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
    if (client.compare(wanted).state() == State.EQUAL) {
      return Optional.empty();
    }
    var change = client.plan(wanted, keys.keySet());
    return Optional.of(new Setting(new Step.Configure(change.text(), true), () -> set(change)));
  }

  /// What the change would do to existing backups.
  Optional<Finding> review() {
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    var change = client.plan(BackupSchedule.parse(keys), keys.keySet());
    return refusal(change)
        .map(text -> Finding.ofBackup(Finding.Kind.REFUSAL, text))
        .or(() ->
            change.deletesBackups()
                ? Optional.of(Finding.ofBackup(Finding.Kind.DELETION, change.text()))
                : Optional.empty());
  }

  private static Optional<String> refusal(ScheduleChange change) {
    return change.refusal((key, value) -> key + " " + TomlText.value(value));
  }

  private void remove() {
    // The only warning is about a log that has ended, which the schedule's status has reported.
    var _ = client.remove(Owner.TOPOLOGY, LogEnd.FLUSH_AND_STOP, _ -> {});
  }

  /// All servers are up to date and ready by now. So there is no warning about a store that is
  /// down, and a refusal needs a correction.
  private void set(ScheduleChange change) {
    var refusal = refusal(change);
    if (refusal.isPresent()) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, refusal.get());
    }
    try {
      var _ = client.set(change.wanted(), Owner.TOPOLOGY);
    } catch (CairnException e) {
      if (e instanceof UnavailableException || e.code() == ErrorCode.PD_UNREACHABLE) {
        throw e;
      }
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot set the backup schedule: " + e.getMessage(), e);
    }
  }
}
