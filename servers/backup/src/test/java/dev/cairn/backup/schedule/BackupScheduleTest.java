package dev.cairn.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupScheduleTest {
  @Test
  void onlyTheStorageIsRequiredAndItHasOneSpelling() {
    assertThat(BackupSchedule.parse(Map.of("storage", "/backup/./a/")))
        .isEqualTo(
            new BackupSchedule(
                new StorageConfig("local:///backup/a", ""),
                Duration.ofDays(1),
                Duration.ofDays(7),
                0,
                Duration.ofSeconds(30)));
  }

  @Test
  void credentialsStayInTheUrlAndOutOfItsText() {
    var query = "?access-key=id&secret-access-key=hidden/+";
    var schedule = BackupSchedule.parse(Map.of("storage", "s3://bucket/a/" + query));

    assertThat(schedule.storage().resolve("b").url()).isEqualTo("s3://bucket/a/b" + query);
    assertThat(schedule.toString()).doesNotContain("hidden");
  }

  @ParameterizedTest
  @CsvSource({
    "storage, ''",
    "storage, relative/path",
    "storage, gs://bucket?key=hidden",
    "storage, s3://bucket/a&secret-access-key=hidden",
    "interval, 0",
    "interval, daily",
    "retention, 7m",
    "retention, 6000d",
    "rate-limit, 50",
    "rate-limit, fast",
    "flush-interval, 2h",
    "key-file, backup.key",
    "keep, 7d"
  })
  void anInvalidSettingIsRefusedByItsKey(String key, String value) {
    var settings = new HashMap<>(Map.of("storage", "/backup"));
    settings.put(key, value);

    assertThatExceptionOfType(CairnException.class)
        .isThrownBy(() -> BackupSchedule.parse(settings))
        .withMessageStartingWith(key + " ")
        .withMessageNotContaining("hidden")
        .matches(e -> e.code() == ErrorCode.CONFIG_INVALID);
  }
}
