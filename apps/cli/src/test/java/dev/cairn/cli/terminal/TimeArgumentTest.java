package dev.cairn.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimeArgumentTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final long TSO = Instant.parse("2026-03-01T13:30:00Z").toEpochMilli() << 18;

  @Test
  void allFormsNameTheSameTimestamp() {
    assertThat(
            List.of(
                "2026-03-01T13:30:00Z",
                "2026-03-01t13:30:00.000z",
                "2026-03-01T21:30:00+08:00",
                "2026-03-01 08:30:00 -0500",
                "2026-03-01 14:30:00",
                "2026-03-01 14:30",
                "2026/03/01 13:30:00.000 +00:00",
                "[2026/03/01 13:30:00.000 +00:00]",
                Long.toString(TSO)))
        .allSatisfy(text -> assertThat(TimeArgument.parse(text, BERLIN).tso()).isEqualTo(TSO));
  }

  @Test
  void aPosixValueOfTzHasItsOwnSignAndRules() {
    assertThat(readIn("UTC+2", "2026-07-01T12:00")).contains("12:00:00.000 -02:00");
    assertThat(readIn("<+0530>-5:30", "2026-07-01T12:00")).contains("+05:30");
    assertThat(readIn("CET-1CEST,M3.5.0,M10.5.0/3", "2026-03-29T01:59")).contains("+01:00");
    assertThat(readIn("CET-1CEST,M3.5.0,M10.5.0/3", "2026-03-29T03:00")).contains("+02:00");
    assertThat(readIn("AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-01-10T12:00")).contains("+11:00");
    assertThat(readIn("AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-07-10T12:00")).contains("+10:00");
    assertThat(readIn("Europe/Berlin", "2026-07-01T12:00")).contains("+02:00 (Europe/Berlin");
    assertThatThrownBy(() -> readIn("CET-1CEST,M3.5.0,M10.5.0/3", "2026-10-25T02:30"))
        .hasMessageContaining("occurs twice");
    assertThatThrownBy(() -> readIn("CET-1CEST", "2026-07-01T12:00"))
        .hasMessageContaining("cannot tell the offset");
  }

  private static String readIn(String tz, String local) {
    return TimeArgument.ofLocal(local, LocalDateTime.parse(local), BERLIN, tz).describe();
  }

  @Test
  void aRelativeTimeCountsFromTheGivenClock() {
    long now = TSO + ((90 * 60_000L) << 18) + 7;
    assertThat(List.of("-90m", "-1h30m", "-1.5h", " -5400s "))
        .allSatisfy(
            text -> assertThat(TimeArgument.parse(text, BERLIN, () -> now).tso()).isEqualTo(TSO));
  }

  @Test
  void theDescriptionNamesTheZoneThatWasUsed() {
    assertThat(TimeArgument.parse("2026-03-01 14:30:00", BERLIN).describe())
        .isEqualTo("2026-03-01 14:30:00.000 +01:00 (Europe/Berlin, TSO " + TSO + ")");
    assertThat(TimeArgument.parse("2026-03-01T21:30:00+08:00", BERLIN).describe())
        .isEqualTo("2026-03-01 21:30:00.000 +08:00 (TSO " + TSO + ")");
  }

  @Test
  void aLocalTimeDuringAClockChangeNeedsAnOffset() {
    assertThatThrownBy(() -> TimeArgument.parse("2026-03-29 02:30:00", BERLIN))
        .hasMessageContaining("does not exist in Europe/Berlin");
    assertThatThrownBy(() -> TimeArgument.parse("2026-10-25 02:30:00", BERLIN))
        .hasMessageContaining("occurs twice");
  }

  @Test
  void otherTextIsRejected() {
    for (var text :
        List.of(
            "",
            "noon",
            "-1",
            "-",
            "--10m",
            "-10 minutes",
            "10m",
            "-30000d",
            "1772371800",
            "1772371800000",
            "2026-03-01",
            "2026-02-30 10:00:00",
            "1969-01-01T00:00:00Z",
            "9999-01-01T00:00:00Z",
            "2026-03-01T10:00:00+25:00",
            "99999999999999999999")) {
      assertThatThrownBy(() -> TimeArgument.parse(text, BERLIN))
          .hasMessageContaining("invalid time \"" + text + "\"");
    }
  }
}
