package dev.cairn.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MapCommandTest {
  private static final String MAP = "gateway map --mapping ../../deploy/gateway/zigbee2mqtt.toml ";

  private static String cairn(String line, String input) {
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    var in = new ByteArrayInputStream(input.getBytes(UTF_8));
    int code =
        Main.run(new Console(out, out, in, OutputStream.nullOutputStream()), line.split(" "));
    return text + "exit " + code;
  }

  @Test
  void itShowsTheValuesAndProblems() {
    assertThat(cairn(MAP + "--arrival 2027-01-01T00:00:00Z zigbee2mqtt/a\tb", "{\"power\":4}"))
        .isEqualTo(
            "rule\t\"zigbee2mqtt\"\ndevice\t\"a\\tb\"\ntime\t2027-01-01T00:00:00Z\nvalue\tpower_watts\t4.0\t{}\nexit 0");
    assertThat(cairn(MAP + "zigbee2mqtt/a {\"power\":4,\"state\":\"x\\ny\"}", ""))
        .contains("problem\tpartial\tno value for state", "x\\x0Ay", "power_watts\t4.0", "exit 1");
    assertThat(cairn(MAP + "--retained zigbee2mqtt/a {}", "")).contains("\tretained\t", "exit 1");
    assertThat(cairn(MAP + "other 1", "")).contains("\tunmapped\t", "exit 1");
    assertThat(cairn(MAP + "--hex a 0", "")).contains("--hex expects", "exit 1");
  }

  @Test
  void itReadsTheConfigurationAndAFileInHex(@TempDir Path dir) throws IOException {
    Files.writeString(
        dir.resolve("m.toml"),
        "mqtt.a = { topic = '{device}', time = 'arrival', decoder = 'binary', values.v = 'u16be@0' }");
    var config = Files.writeString(dir.resolve("g.toml"), "mapping = 'm.toml'");
    var payload = Files.writeString(dir.resolve("p"), "01 02\n");
    assertThat(cairn("gateway map --config " + config + " --hex --file " + payload + " d", ""))
        .contains("value\tv\t258.0", "exit 0");
  }
}
