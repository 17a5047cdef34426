package dev.cairn.client.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class JsonTypesTest {
  private static final Codec<User> USER = Codecs.json(User.class);

  record User(long id, Optional<String> nickname, List<Optional<Long>> scores) {}

  record Times(
      ZoneId zone,
      ZoneOffset offset,
      OffsetTime time,
      Period period,
      Year year,
      YearMonth month,
      MonthDay day) {}

  record Nested(Optional<Optional<String>> value) {}

  @Test
  void anOptionalIsItsValueOrNull() {
    var user =
        new User(9007199254740993L, Optional.of("ann"), List.of(Optional.empty(), Optional.of(1L)));
    assertThat(USER.encode(user))
        .asString(UTF_8)
        .isEqualTo("{\"id\":9007199254740993,\"nickname\":\"ann\",\"scores\":[null,1]}");
    assertThat(USER.decode(USER.encode(user))).isEqualTo(user);
  }

  @Test
  void aMissingOptionalIsEmpty() {
    assertThat(USER.decode("{\"id\":1}".getBytes(UTF_8)).nickname()).isEmpty();
  }

  @Test
  void aRecordWithAnOptionalIsReadAsStrictlyAsAnother() {
    for (var text : List.of("{\"id\":1.5}", "{id:1}", "[]")) {
      assertThatIllegalArgumentException().isThrownBy(() -> USER.decode(text.getBytes(UTF_8)));
    }
  }

  @Test
  void anOptionalOfAnOptionalIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codecs.json(Nested.class))
        .withMessageContaining("two empty forms");
  }

  @Test
  void zonesAndPartsOfDatesComeBack() {
    var codec = Codecs.json(Times.class);
    var times =
        new Times(
            ZoneId.of("Europe/Paris"),
            ZoneOffset.ofHours(2),
            OffsetTime.parse("10:15+01:00"),
            Period.ofMonths(3),
            Year.of(2027),
            YearMonth.of(2027, 1),
            MonthDay.of(2, 29));
    assertThat(codec.decode(codec.encode(times))).isEqualTo(times);
  }
}
