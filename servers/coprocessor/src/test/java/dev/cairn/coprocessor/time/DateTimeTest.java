package dev.cairn.coprocessor.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.type.TypeCode;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import org.junit.jupiter.api.Test;

class DateTimeTest {
  private static final ZoneId NEW_YORK = TimeZones.of("America/New_York", 0);
  private static final ZoneId BERLIN = TimeZones.of("Europe/Berlin", 0);

  @Test
  void thePackedFormHasThirteenMonthsPerYear() {
    var time = DateTime.of(2024, 2, 29, 13, 5, 7, 250_000).as(TypeCode.TIMESTAMP, 2);
    long packed = (((2024L * 13 + 2) * 32 + 29) << 17 | 13 << 12 | 5 << 6 | 7) << 24 | 250_000;

    assertThat(time.toPacked()).isEqualTo(packed);
    assertThat(DateTime.fromPacked(packed, TypeCode.TIMESTAMP, 2)).isEqualTo(time);
    assertThat(time).hasToString("2024-02-29 13:05:07.25");
  }

  @Test
  void comparisonIgnoresTheTypeAndOrdersLateYearsLast() {
    var midnight = DateTime.of(2024, 2, 29, 0, 0, 0, 0).withFsp(6);

    assertThat(midnight).isEqualByComparingTo(midnight.date());
    assertThat(midnight).isLessThan(DateTime.of(9999, 1, 1, 0, 0, 0, 0));
  }

  @Test
  void aRepeatedTimeIsTheFirstInTheWestAndTheSecondInTheEast() {
    assertThat(DateTime.of(2021, 11, 7, 1, 30, 0, 0).convertZone(NEW_YORK, ZoneOffset.UTC))
        .hasToString("2021-11-07 05:30:00");
    assertThat(DateTime.of(2021, 10, 31, 2, 30, 0, 0).convertZone(BERLIN, ZoneOffset.UTC))
        .hasToString("2021-10-31 01:30:00");
  }

  @Test
  void aSkippedTimeCannotBeConvertedButZeroCan() {
    assertThatThrownBy(() -> DateTime.of(2021, 3, 28, 2, 30, 0, 0).convertZone(BERLIN, NEW_YORK))
        .isInstanceOf(SqlException.class)
        .hasMessageContaining("Incorrect time value");
    assertThat(DateTime.ZERO.convertZone(BERLIN, NEW_YORK).isZero()).isTrue();
  }

  @Test
  void aZoneIsNamedOrAnOffset() {
    assertThat(TimeZones.of("", -12_600)).isEqualTo(ZoneOffset.of("-03:30"));
    assertThat(TimeZones.of("UTC", 3600)).isEqualTo(ZoneOffset.UTC);
    assertThatThrownBy(() -> TimeZones.of("Mars/Olympus", 0))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining("Mars/Olympus");
    assertThatThrownBy(() -> TimeZones.of("", Long.MAX_VALUE)).isInstanceOf(RequestException.class);
  }

  @Test
  void isoWeeksAgreeWithTheJdk() {
    for (var day = LocalDate.of(1995, 1, 1); day.getYear() < 2030; day = day.plusDays(1)) {
      assertThat(Week.of(DateTime.of(day.atStartOfDay()), Week.ISO))
          .isEqualTo(
              new Week(
                  day.get(IsoFields.WEEK_BASED_YEAR), day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR)));
    }
  }
}
