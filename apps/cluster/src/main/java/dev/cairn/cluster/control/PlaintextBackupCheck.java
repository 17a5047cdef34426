package dev.cairn.cluster.control;

import dev.cairn.backup.schedule.BackupSchedule;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the backups that encrypted stores would refuse to write after a change. It lets all other
/// changes pass, so a cluster of a release that writes plaintext can still be repaired.
///
/// @param newSchedule the topology's, unless the cluster has it already
/// @param current the cluster's schedule
/// @param logWithoutKey the location of its log backup task, if that has no key file
record PlaintextBackupCheck(
    @Nullable BackupSchedule newSchedule,
    @Nullable BackupSchedule current,
    @Nullable String logWithoutKey) {
  static final String SETTING = "backup.allow-plaintext";

  /// @param mayStartToRefuse whether stores change their release, get encryption or lose [#SETTING]
  Optional<String> refusal(boolean mayStartToRefuse) {
    if (newSchedule != null && !newSchedule.storage().isEncrypted()) {
      return refusal("the backups are not encrypted", "give them");
    }
    if (!mayStartToRefuse) {
      return Optional.empty();
    }
    // A schedule changes only after all servers have.
    var first = "in a change of its own, first give them";
    if (current != null && !current.storage().isEncrypted()) {
      return refusal("the running backups are not encrypted", first);
    }
    return logWithoutKey != null && !isOfSchedule(logWithoutKey)
        ? refusal("the log backup has no key, and PD does not show whether it has sse", first)
        : Optional.empty();
  }

  private boolean isOfSchedule(String log) {
    return current != null && log.startsWith(current.storage().redactedUrl() + "/log-");
  }

  private static Optional<String> refusal(String problem, String advice) {
    return Optional.of(
        "encrypted stores write no plaintext backups, but %s; %s a new location and a key ('key-file', or 'key-secret' in Kubernetes), or sse=aws:kms in an S3 URL; or set %s = true for all stores"
            .formatted(problem, advice, SETTING));
  }
}
