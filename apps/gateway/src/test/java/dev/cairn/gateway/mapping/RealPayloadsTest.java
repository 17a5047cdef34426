package dev.cairn.gateway.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RealPayloadsTest {
  private static final String NOW = "2027-01-01T00:00:00Z";
  private static Mapping examples;

  @BeforeAll
  static void joinExamples() throws IOException {
    var text = new StringBuilder();
    for (var name : List.of("zigbee2mqtt", "tasmota", "shelly")) {
      text.append(Files.readString(Path.of("../../deploy/gateway", name + ".toml")));
    }
    examples = new Mapping(ConfigSource.toml("examples", text.toString()));
  }

  private static Decoded map(Mapping mapping, String topic, String payload, String arrival) {
    var bytes = payload.replace('\'', '"').translateEscapes().getBytes(UTF_8);
    return mapping.map(new DeviceMessage(topic, bytes, Instant.parse(arrival), false), 1_000);
  }

  private static Decoded mapByRule(String keys, String payload, String arrival) {
    var text = "mqtt.a = { topic = '{device}', " + keys + " }";
    return map(new Mapping(ConfigSource.toml("m", text)), "d", payload, arrival);
  }

  private static String show(Decoded decoded) {
    var values = decoded.reading() == null ? List.<Reading.Value>of() : decoded.reading().values();
    var problem = decoded.problem();
    return values.stream()
            .map(v -> v.series().name() + v.series().labels().values() + "=" + v.number())
            .collect(Collectors.joining(" "))
            .replace("[]", "")
        + (problem == null ? "" : "(" + problem.reason().label() + ")");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          values.v = '' | ON | v=1.0
          values.v = '' | True | v=1.0
          values.v = '' | +021.5 | v=21.5
          values.v = '' | .5\\0 | v=0.5
          values.v = '' | nan | v=NaN
          values.v = '' | 21,5 | (undecodable)
          values.v = '' | `` | (empty)
          values.v = '/v' | garbage | (undecodable)
          values.v = '/v' | {'w':1} | (no_value)
          values.v = '/a* b * 2' | {'a* b':2} | v=4.0
          values = { v = '/v', w = '/w' } | {'v':1,'w':'ajar'} | v=1.0(partial)
          values = { v = '/v', w = '/w' } | {'v':+1,'w':-inf}\\0 | v=1.0 w=-Infinity
          values = { v = '/v/{i}', w = '/w' } | {'v':[1,'x'],'w':2} | w=2.0(partial)
          values = { v = '/v', w = '/w' }, words = { hi = 2, w.hi = 3 } | {'v':'HI','w':'hi'} | v=2.0 w=3.0
          decoder = 'text', separator = ';', values = { v = '1', w = '3' } | 1.5;'a;b';off\\r\\n \\n | v=1.5 w=0.0
          decoder = 'text', separator = ';', values.v = '1' | 1;2\\n3;4 | (undecodable)
          """)
  void goodFieldsAreKeptAndWordsAreNumbers(String keys, String payload, String expected) {
    assertThat(show(mapByRule("time = 'arrival', " + keys, payload, NOW))).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 2026-07-01T12:00:00, 2026-07-01T12:01:00Z, 2026-07-01T12:00:00Z",
    "'', 2026-07-01T12:00:00, 2026-07-01T13:00:00Z, set time-zone",
    "+05:30, 2026-07-01T12:00:00, 2026-07-02T00:00:00Z, 2026-07-01T06:30:00Z",
    "Europe/Berlin, 2026-10-25T02:30:00, 2026-10-25T01:10:00Z, 2026-10-25T00:30:00Z",
    "Europe/Berlin, 2026-10-25T02:30:00, 2026-10-25T01:29:00Z, 2026-10-25T01:30:00Z",
    "Europe/Berlin, 2026-03-29T02:30:00, 2026-03-29T01:30:00Z, 2026-03-29T01:30:00Z",
    "Europe/Berlin, 2026-03-29T02:30:00, 2026-03-29T00:30:00Z, 2026-03-29T00:30:00Z",
    "UTC, 1970-01-01T00:00:09, 2026-07-01T12:00:00Z, clock is not set"
  })
  void aTimeWithoutAnOffsetIsInTheZone(String zone, String time, String arrival, String expected) {
    var keys = "time = '/t', values.v = '/v', time-zone = '" + zone + "'";
    var decoded = mapByRule(keys, "{'v':1,'t':'" + time + "'}", arrival);
    assertThat(
            decoded.reading() == null
                ? decoded.problem().detail()
                : decoded.reading().time().toString())
        .contains(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          zigbee2mqtt/a | {'power':42.5,'state':'ON','action':''} | state=1.0 power_watts=42.5
          zigbee2mqtt/a | {'state':'CLOSE','position':3} | state=0.0 position_percent=3.0
          zigbee2mqtt/a | {'action':'double'} | action=2.0
          zigbee2mqtt/a/availability | {'state':'offline'} | online=0.0
          tele/a/SENSOR | {'ENERGY':{'Power':[1,2],'Voltage':230}} | power_watts[0]=1.0 power_watts[1]=2.0 voltage_volts=230.0
          tele/a/SENSOR | {'AM2301':{'Temperature':nan,'Humidity':null}} | temperature[AM2301]=NaN
          tele/a/STATE | {'POWER1':'ON','POWER2':'OFF'} | switch_on[1]=1.0 switch_on[2]=0.0
          tele/a/LWT | Online | online=1.0
          shellies/a/relay/0 | overpower | switch_on[0]=0.0
          shellies/a/relay/1/energy | 120000 | energy_kwh_total[1]=2.0
          shellies/a/roller/0/pos | -1 | position_percent[0]=NaN
          a/events/rpc | {'params':{'ts':1798761599.5,'switch:1':{'apower':7}}} | power_watts[switch:1]=7.0
          """)
  void theExamplesDecodeTheirProducts(String topic, String payload, String expected) {
    assertThat(show(map(examples, topic, payload, NOW))).isEqualTo(expected);
  }

  @Test
  void theExamplesSubscribeOnlyToTheirTopics() {
    var filters = TopicFilters.cover(examples.topicFilters(), examples.arrivalFilters());
    assertThat(filters).isSubsetOf(examples.topicFilters());
    assertThat(
            filters.stream()
                .filter(filter -> !filter.matches("shellies/\\+/.*|stat/\\+/POWER[1-8]")))
        .containsExactlyInAnyOrder(
            "zigbee2mqtt/+",
            "zigbee2mqtt/+/availability",
            "tele/+/SENSOR",
            "tele/+/STATE",
            "tele/+/LWT",
            "stat/+/POWER",
            "+/events/rpc");
  }

  @Test
  void aDeviceCanBeNamedBySeveralLevels() {
    var text = "mqtt.a = { topic = 'z/{device=hall}/{device}', time = 'arrival', values.v = '' }";
    var mapping = new Mapping(ConfigSource.toml("m", text));
    assertThat(mapping.topicFilters()).containsExactly("z/hall/+");
    assertThat(map(mapping, "z/hall/lamp", "1", NOW).reading().device()).isEqualTo("hall/lamp");
  }
}
