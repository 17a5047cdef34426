package dev.cairn.gateway.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigSource;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public final class MappingTest {
  private static final String RULE =
      "[mqtt.a]\ntopic = 'x/{device}/#'\ntime = '/t'\nvalues.v = '/v'\nlabels.l = '/l'\n";

  /// A plug-in.
  public static final class Columns implements Decoder {
    @Override
    public String name() {
      return "columns";
    }

    @Override
    public Fields decode(byte[] payload) {
      return column -> new String(payload, UTF_8).split(";", -1)["tvl".indexOf(column.charAt(1))];
    }
  }

  private static final Instant ARRIVAL = Instant.parse("2027-01-01T00:00:00Z");

  private static Decoded decode(String rule, String payload) {
    var bytes = payload.replace('\'', '"').getBytes(UTF_8);
    return new Mapping(ConfigSource.toml("m.toml", rule))
        .map(new DeviceMessage("x/d", bytes, ARRIVAL, false), 1_000);
  }

  private static Reading map(String rule, String payload) {
    return decode(rule, payload).reading();
  }

  @Test
  void jsonKeepsNanosecondsAndLabelText() {
    var reading =
        map(RULE + "time-unit = 's'", "{'t': 1798520000.123456789, 'v': true, 'l': 1.10}");
    assertThat(reading.nanos()).isEqualTo(1798520000_123456789L);
    assertThat(reading.values())
        .containsExactly(new Reading.Value(new Series("v", Map.of("l", "1.10")), 1));
  }

  @ParameterizedTest
  @CsvSource({"2026-03-01T05:00:00Z", "2026-03-01 10:30:00.000+05:30", "2026-03-01T10:30:00+0530"})
  void timesAndNanAreReadAsPythonWritesThem(String time) {
    var reading = map(RULE, "{'t': '" + time + "', 'v': NaN}");
    assertThat(reading.time()).isEqualTo("2026-03-01T05:00:00Z");
    assertThat(reading.values().getFirst().number()).isNaN();
  }

  @Test
  void onlyTheSameMessageHasTheSameId() {
    assertThat(map(RULE, "{'t': 1, 'v': 1}"))
        .isEqualTo(map(RULE, "{'t': 1, 'v': 1}"))
        .isNotEqualTo(map(RULE, "{'t': 1, 'v': 1, 'unmapped': 2}"));
  }

  @Test
  void aDecoderCanBePluggedIn() {
    assertThat(map(RULE + "decoder = 'columns'", "5;2.5;").values())
        .containsExactly(new Reading.Value(new Series("v", Map.of()), 2.5));
  }

  @ParameterizedTest
  @CsvSource({
    "u16be@0, fffe, 65534",
    "i16le@1, 00feff, -2",
    "f32be@0, 3dcccccd, 0.1",
    "f64le@0, 000000000000f83f, 1.5",
    "bit7@1, 0080, 1",
    "text4@0, 616200ff, ab"
  })
  void binaryFields(String selector, String hex, String expected) {
    assertThat(new BinaryDecoder().decode(HexFormat.of().parseHex(hex)).get(selector))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'t': 1, 'v': 1} x | invalid JSON",
        "{'t': 1, 'v': 1, 'v': 2} | Duplicate",
        "{'v': 1} | no time",
        "{'t': 1} | none of the mapped values",
        "{'t': 1e99, 'v': 1} | time-unit",
        "{'t': 1, 'v': 1e999999999} | not a number",
        "{'t': 1, 'v': '21,5'} | not a number",
        "{'t': 1, 'v': [1]} | an array",
        "{'t': 1, 'v': 1, 'l': '\\ud800'} | surrogate"
      })
  void aBadPayloadIsRefusedWithItsCause(String payload, String cause) {
    assertThat(decode(RULE, payload).problem().detail()).contains(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "{device}, +, name the device",
    "time, tmie, did you mean",
    "/v, v, JSON Pointer",
    "= '/v', = [], a list of selectors",
    "= '/v', = [1], a list of selectors",
    "= '/v', = ['v'], JSON Pointer",
    "values.v, values, values expects a table",
    "/#, /#/y, topic level",
    "values.v, values.a-b, not a valid name",
    "mqtt.a, mqtt, expected a table"
  })
  void aBadMappingIsRefusedWithItsLine(String from, String to, String cause) {
    assertThatThrownBy(() -> map(RULE.replace(from, to), ""))
        .hasMessageMatching("m.toml:\\d.*" + cause + ".*");
  }
}
