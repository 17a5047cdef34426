package dev.cairn.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ScheduleChangeTest {
  private static final String URL = "s3://bucket/db";

  @Test
  void onlyAnEmptyKeyFileEndsTheEncryption() {
    for (var encrypted :
        List.of(
            Map.of("storage", URL, "key-file", "/key"), Map.of("storage", URL + "?sse=aws:kms"))) {
      assertThat(refusal(encrypted, Map.of("storage", URL + "2"), 0))
          .contains("encrypts its backups");
      assertThat(refusal(encrypted, Map.of("storage", URL + "2", "key-file", ""), 0)).isEmpty();
      assertThat(refusal(encrypted, encrypted, 0)).isEmpty();
    }
  }

  @Test
  void theFormerRetentionOfALocationCountsOnlyForAReturnToIt() {
    var wanted = Map.of("storage", URL);
    assertThat(refusal(Map.of("storage", URL + "2"), wanted, 90)).contains("retention=90d");
    assertThat(refusal(wanted, wanted, 90)).isEmpty();
  }

  private static String refusal(
      Map<String, String> current, Map<String, String> wanted, int formerDays) {
    return new ScheduleChange(
            BackupSchedule.parse(wanted),
            wanted.keySet(),
            BackupSchedule.parse(current),
            Duration.ofDays(formerDays))
        .refusal((key, value) -> key + "=" + value)
        .orElse("");
  }
}
