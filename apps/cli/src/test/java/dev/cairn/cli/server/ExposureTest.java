package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The servers refuse settings that would expose a port or a password. No server starts.
final class ExposureTest {
  @TempDir Path dir;

  private record Result(int code, String output) {
    void assertRefused(String... parts) {
      assertThat(code).as(output).isEqualTo(Exit.FAILED);
      assertThat(output).contains(parts);
    }

    void assertAccepted() {
      assertThat(code).as(output).isEqualTo(Exit.OK);
    }
  }

  private Result cairn(String line) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    var arguments = line.replace("DIR", dir.toString()).split(" ", -1);
    return new Result(Main.run(new Console(writer, writer), arguments), output.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store --addr 0.0.0.0:20160 --advertise-addr kv-0:20160                  | server.addr
          store --addr 192.0.2.1:20160                                            | server.addr
          store --status-addr [::]:20180                                          | server.status-addr
          pd --client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:1 | client-urls
          pd --peer-urls http://[2001:db8::1]:2380                                | peer-urls
          http --status-addr 0.0.0.0:8380                                         | status-addr
          """)
  void plaintextBeyondLoopbackNeedsTheSetting(String line, String setting) {
    for (var check : new String[] {" --config-check", " --print-config"}) {
      cairn(line + check).assertRefused(setting, "--set security.allow-plaintext=true");
      cairn(line + check + " --set security.allow-plaintext=true").assertAccepted();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "store --addr localhost:20160 --status-addr [::1]:20180",
        "pd --client-urls http://127.0.0.7:2379 --peer-urls http://[::1]:2380",
        "store --addr 192.0.2.1:20160 --set security.cert-path=c --set security.key-path=k",
        "pd --client-urls https://192.0.2.1:2379 --cert c --key k"
      })
  void loopbackAndTlsNeedNoSetting(String line) {
    cairn(line + " --print-config").assertAccepted();
  }

  @Test
  void theHttpApiItselfAlwaysNeedsAuthentication() {
    cairn("http --addr 0.0.0.0:8379 --set security.allow-plaintext=true --config-check")
        .assertRefused("listens only on loopback", "--cert-path");
  }

  @Test
  void aPlaygroundNamesItsFlagAndWritesNothing() {
    cairn(
            "playground --host 0.0.0.0 --data-dir DIR --stores 1 --pd-port %d --store-port %d --status-port %d"
                .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next()))
        .assertRefused("--allow-plaintext");
    assertThat(dir).isEmptyDirectory();
  }

  @Test
  void aTraceEndpointCannotHoldAPassword() {
    cairn("store --set tracing.otlp-endpoint=http://me:secret@127.0.0.1:4318 --config-check")
        .assertRefused("cannot have a user or a password");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          otlp.addr = '0.0.0.0:4317'                                 | security.allow-plaintext
          otlp.addr = '127.0.0.1:4317'; status-addr = '0.0.0.0:9464' | security.allow-plaintext
          mqtt.addr = '127.0.0.1:1883'; LOGIN(mqtt)                  | mqtt.allow-unverified-server
          opcua.url = 'opc.tcp://127.0.0.1:4840'; LOGIN(opcua)       | opcua.allow-unverified-server
          """)
  void theGatewayNeedsAPermission(String settings, String permission) throws IOException {
    Files.writeString(dir.resolve("password"), "secret");
    Files.writeString(
        dir.resolve("mapping.toml"),
        """
        mqtt.meters = { topic = "meters/{device}", time = "arrival", values.volts = "" }
        opcua.oven.values.celsius = "ns=2;s=Temperature"
        """);
    var config =
        ("mapping = 'mapping.toml'; " + settings + "; ")
            .replaceAll(
                "LOGIN\\((\\w+)\\)", "$1.username = 'me'; $1.password-path = 'DIR/password'")
            .replace("; ", "\n")
            .replace("DIR", dir.toString());
    var check = "gateway --config DIR/gateway.toml --config-check";

    Files.writeString(dir.resolve("gateway.toml"), config);
    cairn(check).assertRefused(permission + " = true");
    Files.writeString(dir.resolve("gateway.toml"), config + permission + " = true");
    cairn(check).assertAccepted();
  }
}
