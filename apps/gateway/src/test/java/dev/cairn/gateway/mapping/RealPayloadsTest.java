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
    examples = join("zigbee2mqtt", "tasmota", "tasmota-events", "shelly", "shelly-gen1");
  }

  private static Mapping join(String... names) throws IOException {
    var text = new StringBuilder();
    for (var name : names) {
      text.append(Files.readString(Path.of("../../deploy/gateway", name + ".toml")));
    }
    return new Mapping(ConfigSource.toml("examples", text.toString()));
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
          values.v = '' | 12.5 % | v=12.5
          values.v = '' | % | (undecodable)
          values.v = '', words = { '**' = 1, 7 = 2 } | 1E50 | v=1.0
          values.v = '', words = { '**' = 1, 7 = 2 } | 7 | v=2.0
          values.v = '/[k]/v' | [{'k':'a','v':1},{'k':null,'v':2},{'k':'a'}] | v[a]=1.0 v=2.0
          values.v = '/[k]/v' | {'[k]':{'v':1}} | v=1.0
          values = { v = '/v/[k]/v', w = '/w' } | {'v':[{'k':1,'v':1},{'k':1,'v':2}],'w':3} | w=3.0(partial)
          values.v = '' | 21,5 | (undecodable)
          values.v = '' | `` | (empty)
          values.v = '/v' | garbage | (undecodable)
          values.v = '/v' | {'w':1} | (no_value)
          values.v = '/a* b * 2' | {'a* b':2} | v=4.0
          values.v = ['/a', '/b * 2'] | {'a':1,'b':2} | v=1.0
          values.v = ['/a', '/b * 2'] | {'a':null,'b':2} | v=4.0
          values.v = ['/a', '/b'] | {'a':'ajar','b':2} | (undecodable)
          values.v = ['/a', '/b'] | {'c':1} | (no_value)
          values.v = ['/a{i}', ''], words.v.up = 3 | up | v=3.0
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
          zigbee2mqtt/a | {'action':'rotate_left','action_angle':-12} | action=37.0 action_angle_degrees=-12.0
          zigbee2mqtt/a | {'update':{'state':'updating','progress':5}} | update_state=3.0 update_percent=5.0
          zigbee2mqtt/a | {'no_occupancy_since':30,'elapsed':1500} | no_occupancy_seconds=30.0 elapsed_seconds=1.5
          zigbee2mqtt/a/state | OFF | state=0.0
          zigbee2mqtt/bridge/state | {'state':'online'} | online=1.0
          zigbee2mqtt/bridge/state | offline | online=0.0
          zigbee2mqtt/a/availability | online | online=1.0
          stat/a/STATUS8 | {'StatusSNS':{'ENERGY':{'Power':9}}} | power_watts=9.0
          stat/a/STATUS10 | {'StatusSNS':{'BME280':{'Humidity':40}}} | humidity_percent[BME280]=40.0
          tele/a/SENSOR | {'IBEACON':{'MAC':'0A1B','RSSI':-70,'STATE':'OFF'}} | beacon_signal_dbm[0A1B]=-70.0 beacon_present[0A1B]=0.0
          tele/a/SENSOR | {'PN532':{'UID':'12345678','Auth':'NOk'}} | tag_read[PN532]=1.0 tag_authenticated[PN532]=0.0
          tele/a/SENSOR | {'LD2410S':{'Update threshold':'40%'}} | calibration_percent[LD2410S]=40.0
          tele/a/SENSOR | {'HdmiReceived':{'From':4}} | hdmi_sender=4.0
          tele/a/SENSOR | {'ZbInfo':{'0x01':{'Reachable':false,'LinkQuality':9}}} | zigbee_reachable[0x01]=0.0 zigbee_last_link_quality[0x01]=9.0
          tele/a/SENSOR | {'ZbResponse':{'Status':134}} | zigbee_response_status=134.0
          tele/a/SENSOR | {'ZbState':{'Status':21}} | zigbee_bridge_status=21.0
          tele/a/RESULT | {'IrReceived':{'Data':'0x10EF'}} | infrared_received=1.0
          stat/a/RESULT | {'Button2':{'Action':'DOUBLE'}} | button_action[2]=2.0
          tele/a/RESULT | {'RfRaw':{'Data':'AAB155'}} | raw_radio_received=1.0
          tele/a/RESULT | {'Ping':{'nas':{'Reachable':false}}} | reachable[nas]=0.0
          stat/a/RESULT | {'Shutter2':{'Position':31,'Direction':-1,'Target':5}} | position_percent[2]=31.0 shutter_direction[2]=-1.0 target_position_percent[2]=5.0
          stat/a/RESULT | {'Switch3':{'Action':'TOGGLE'}} | switch_action[3]=2.0
          stat/a/RESULT | {'FanSpeed':2} | fan_speed=2.0
          stat/a/RESULT | {'MCP230XX_INT':{'D6':1,'MS':40}} | pin_on[6]=1.0
          stat/a/RESULT | {'S29cmnd_D5':{'COMMAND':'TOGGLE','STATE':'OFF'}} | pin_on[5]=0.0
          stat/a/RESULT | {'MqttPort':1884} | (no_value)
          stat/a/POWER2 | {'POWER2':'OFF'} | relay_on[POWER2]=0.0
          stat/a/COMMAND | {'MtrReceived':{'ep3':{'Name':'Hall','Power':0}}} | matter_on[ep3]=0.0
          tele/a/RESULT | {'TuyaReceived':{'Cmnd':7,'DpType2Id18':415}} | tuya_value[18]=415.0
          tele/a/RESULT | {'ModbusReceived':{'DeviceAddress':7,'FunctionCode':4,'StartAddress':30,'Values':[12]}} | modbus_value[7, 4, 0, 30]=12.0
          tele/a/SENSOR | {'MLX90640':{'Temperature':[19,22]}} | temperature[0, MLX90640]=19.0 temperature[1, MLX90640]=22.0
          tele/a/SENSOR | {'TX23':{'Speed':{'Act':6.5},'Dir':{'Deg':90}}} | wind_speed[TX23]=6.5 wind_direction_degrees[TX23]=90.0
          cmnd/a/POWER2 | ON | relay_command[POWER2]=1.0
          cmnd/a/POWER | TOGGLE | power_command=2.0
          shellies/a/input_event/1 | {'event':'SS','event_cnt':4} | input_event[1]=2.0 input_events_total[1]=4.0
          shellies/a/input_event/1 | {'event':'','event_cnt':0} | input_events_total[1]=0.0
          shellies/a/ext_temperature/2 | 999 | temperature_celsius[2]=NaN
          shellies/a/ext_humidities | {'0':{'hwID':'A1','hum':33}} | humidity_percent[0]=33.0
          shellies/a/temperature_status | Very High | device_temperature_status=2.0
          shellies/a/sensor/gas | mild | gas_alarm=1.0
          shellies/a/valve/0/state | opened | valve_state[0]=1.0
          shellies/a/longpush/0 | 1 | long_push[0]=1.0
          shellies/a/light/0 | off | switch_on[0]=0.0
          shellies/a/emeter/1/returned_energy | 60000 | volatile_returned_energy_kwh[1]=1.0
          shellies/a/status | {'motion':true,'lux':12,'bat':64} | motion=1.0 illuminance=12.0 battery_percent=64.0
          shellies/a/info | {'tmp':{'value':999.0},'lux':{'value':999}} | illuminance=999.0 temperature=NaN
          shellies/a/info | {'thermostats':[{'pos':15,'tmp':{'value':18.5}}]} | temperature[0]=18.5 valve_position_percent[0]=15.0
          shellies/a/sensor/tilt | -1 | tilt_degrees=NaN
          a/events/rpc | {'params':{'ts':9,'events':[{'component':'input:1','event':'btn_up','ts':8},{'component':'input:1','event':'long_push','ts':9}]}} | event_timestamp_seconds[input:1, btn_up]=8.0 event_timestamp_seconds[input:1, long_push]=9.0
          a/events/rpc | {'method':'NotifyFullStatus','params':{'ts':9,'ble':{},'humidity:0':{'rh':61},'devicepower:0':{'external':{'present':true}}}} | humidity_percent[humidity:0]=61.0 external_power[devicepower:0]=1.0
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
            "zigbee2mqtt/+/state",
            "tele/+/SENSOR",
            "tele/+/RESULT",
            "stat/+/RESULT",
            "stat/+/STATE",
            "stat/+/COMMAND",
            "stat/+/PCF8574_INP",
            "tele/+/ENERGY",
            "stat/+/STATUS8",
            "stat/+/STATUS10",
            "cmnd/+/POWER",
            "cmnd/+/POWER2",
            "tele/+/STATE",
            "tele/+/LWT",
            "stat/+/POWER",
            "+/events/rpc");
  }

  @Test
  void shellysStatusTopicsHaveAnExampleOfTheirOwn() throws IOException {
    var status = join("shelly", "shelly-status");
    assertThat(TopicFilters.cover(status.topicFilters(), status.arrivalFilters()))
        .containsExactlyInAnyOrder("+/events/rpc", "+/online", "+/status/+");
    assertThat(show(map(status, "a/online", "false", NOW))).isEqualTo("online=0.0");
    assertThat(show(map(status, "a/status/cover:0", "{'state':'closing','current_pos':8}", NOW)))
        .isEqualTo("state[cover:0]=2.0 position_percent[cover:0]=8.0");
  }

  @Test
  void aDeviceCanBeNamedBySeveralLevels() {
    var text = "mqtt.a = { topic = 'z/{device=hall}/{device}', time = 'arrival', values.v = '' }";
    var mapping = new Mapping(ConfigSource.toml("m", text));
    assertThat(mapping.topicFilters()).containsExactly("z/hall/+");
    assertThat(map(mapping, "z/hall/lamp", "1", NOW).reading().device()).isEqualTo("hall/lamp");
  }
}
