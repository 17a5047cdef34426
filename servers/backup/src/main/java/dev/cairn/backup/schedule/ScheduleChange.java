package dev.cairn.backup.schedule;

import com.google.common.collect.Comparators;
import dev.cairn.base.config.DurationText;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// What setting a schedule would do to the backups. A default never deletes backups or ends their
/// encryption.
///
/// @param givenKeys the keys of `wanted` that the user has written
/// @param current the cluster's schedule without credentials; null if there is none
/// @param formerRetention that of an earlier schedule at the wanted location; zero for none
public record ScheduleChange(
    BackupSchedule wanted,
    Set<String> givenKeys,
    @Nullable BackupSchedule current,
    Duration formerRetention) {
  /// Why an omitted key must be given.
  ///
  /// @param syntax writes a key and a value as the user would
  public Optional<String> refusal(BiFunction<String, String, String> syntax) {
    if (deletesBackups() && !givenKeys.contains("retention")) {
      var before = DurationText.of(retentionBefore());
      var after = DurationText.of(wanted.retention());
      return Optional.of(
          "the cluster keeps backups for %s, and the default of %s would delete the older ones; add %s to keep them, or %s"
              .formatted(
                  before,
                  after,
                  syntax.apply("retention", before),
                  syntax.apply("retention", after)));
    }
    if (current != null
        && current.storage().isEncrypted()
        && !wanted.storage().isEncrypted()
        && !givenKeys.contains("key-file")) {
      return Optional.of(
          "the schedule encrypts its backups, and would no longer do so; name its key or its parameter 'sse' again, or add %s for unencrypted backups"
              .formatted(syntax.apply("key-file", "")));
    }
    return Optional.empty();
  }

  public boolean deletesBackups() {
    return wanted.retention().compareTo(retentionBefore()) < 0;
  }

  /// One line for a plan, with the old and the new values.
  public String text() {
    var before = Objects.requireNonNullElse(current, wanted);
    var location = wanted.storage().redactedUrl();
    var retention = DurationText.of(wanted.retention());
    var text =
        "set the backup schedule: storage %s, interval %s, retention %s"
            .formatted(
                change(before.storage().redactedUrl(), location),
                change(DurationText.of(before.interval()), DurationText.of(wanted.interval())),
                retentionBefore().isZero()
                    ? retention
                    : change(DurationText.of(retentionBefore()), retention));
    return deletesBackups()
        ? text
            + "; this deletes the backups and the log in %s that only restore times over %s ago"
                .formatted(location, retention)
        : text;
  }

  private Duration retentionBefore() {
    if (current == null) {
      return formerRetention;
    }
    return current.storage().redactedUrl().equals(wanted.storage().redactedUrl())
        ? current.retention()
        : Comparators.max(current.retention(), formerRetention);
  }

  private static String change(String before, String after) {
    return before.equals(after) ? after : "from " + before + " to " + after;
  }
}
