package dev.cairn.cli.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.client.Range;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Decoded;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.DeviceStore;
import dev.cairn.gateway.storage.GatewayClock;
import dev.cairn.gateway.storage.Inbox;
import dev.cairn.gateway.storage.KeptLimits;
import dev.cairn.gateway.storage.LatestValues;
import dev.cairn.gateway.storage.ReadingWriter;
import dev.cairn.gateway.storage.Retention;
import dev.cairn.gateway.storage.Tally;
import dev.cairn.net.port.FreePorts;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `cairn gateway kept`, `replay` and `discard`, on what a gateway's writer has stored.
@CairnCluster(stores = 1)
@Timeout(240)
@Tag("full")
final class GatewayCommandsTest {
  private static final String RULE =
      "[mqtt.a]\ntopic = 'x/{device}'\ntime = '/t'\nvalues = { a = '/a', b = '/b' }\n";

  private final GatewayClock clock = new GatewayClock(SystemEnv.create().clock());
  private final Inbox inbox = new Inbox(clock);
  private final LatestValues latest =
      new LatestValues(ConfigRecords.defaults(GatewayConfig.class), Set.of());
  private final long now = Instant.now().getEpochSecond();

  @TempDir private Path dir;
  private DeviceStore store;
  private ReadingWriter writer;

  @BeforeEach
  void start(EmbeddedCluster cluster) throws IOException, InterruptedException {
    store = new DeviceStore(cluster.client().raw(), UUID.randomUUID() + "/");
    var config = GatewayConfig.of(ConfigSource.toml("gateway", configure(cluster.pdAddresses())));
    var metrics = new PrometheusRegistry();
    var retention =
        new Retention(config.retention(), new KeptLimits(config.kept(), metrics), clock);
    clock.synchronize(cluster.client()::clusterTime);
    writer = new ReadingWriter(inbox, latest, new Tally(metrics), retention, clock);
    writer.step(store);
    useMapping(RULE);
  }

  private String configure(String pd) throws IOException {
    var text =
        "mapping = 'mapping.toml'\ncairn = { pd = ['%s'], prefix = '%s' }"
            .formatted(pd, store.prefix());
    Files.writeString(dir.resolve("gateway.toml"), text);
    return text;
  }

  private void useMapping(String text) throws IOException {
    Files.writeString(dir.resolve("mapping.toml"), text);
  }

  private void receive(String topic, String payload) throws InterruptedException {
    receive(topic, payload.replace('\'', '"').getBytes(UTF_8));
  }

  private void receive(String topic, byte[] payload) throws InterruptedException {
    var message = new DeviceMessage(topic, payload, clock.now(), false);
    var decoded = new Mapping(ConfigSource.toml("mapping", RULE)).map(message, 1_000);
    inbox.put(Inbox.Message.of("mqtt", new Content.Mapped(message, decoded), 0, () -> {}));
    writer.step(store);
  }

  private String gateway(String line) {
    var text = new StringWriter();
    var arguments = ("gateway " + line + " --config=" + dir.resolve("gateway.toml")).split(" ");
    int code = Main.run(new Console(new PrintWriter(text), new PrintWriter(text)), arguments);
    return code + " " + text;
  }

  private Stream<String> history(String device) {
    return store
        .history(device, 0, Long.MAX_VALUE)
        .flatMap(reading -> reading.values().stream())
        .map(value -> value.series().name() + "=" + value.number());
  }

  @Test
  void aBacklogUnderAWrongTimeUnitIsListedAndReplayed() throws IOException, InterruptedException {
    receive("x/d", "{'t': %d, 'a': 1}".formatted(now - 1));
    receive("x/d", "{'t': %d, 'a': 2}".formatted(now));
    receive("x/e", "\u001b[2J\nforged");
    assertThat(gateway("kept").lines())
        .hasSize(3)
        .satisfies(
            lines -> assertThat(lines.get(1)).contains("\tx/d\texpired\td reports the time 1970"))
        .last()
        .asString()
        .contains("\tx/e\tundecodable\t")
        .endsWith("\t\\x1B[2J\\x0Aforged");
    assertThat(gateway("replay")).startsWith("1 stored: 0\n").contains("still kept as expired: 2");

    useMapping(RULE + "time-unit = 's'");

    assertThat(gateway("replay --topic x/d")).isEqualTo("0 stored: 2\n");
    assertThat(history("d")).containsExactly("a=1.0", "a=2.0");
    assertThat(gateway("history d --from 30m")).startsWith("0 ").hasLineCount(2);
    assertThat(gateway("kept")).hasLineCount(1);

    while (!store
        .raw()
        .scanKeys(Range.prefix(store.prefix() + "v1/replayed/"))
        .toList()
        .isEmpty()) {
      writer.step(store);
    }
    assertThat(latest.format().toStringUtf8()).contains("a{device=\"d\"} 2.0");
    assertThat(gateway("replay --topic x/d")).isEqualTo("0 stored: 0\n");
  }

  @Test
  void aReplayAddsOnlyTheFieldsThatWereMissing() throws IOException, InterruptedException {
    receive("x/d", "{'t': %d000, 'a': 1, 'b': {'value': 2}}".formatted(now));
    assertThat(history("d")).containsExactly("a=1.0");
    assertThat(gateway("replay")).startsWith("1 ").contains("still kept as partial: 1");
    useMapping(RULE.replace("'/b'", "'/b/value'").replace("'/a'", "'/a * 10'"));
    assertThat(gateway("replay")).isEqualTo("0 stored: 1\n");
    assertThat(history("d")).containsExactlyInAnyOrder("a=1.0", "b=2.0");
  }

  @Test
  void aValueOfAnOpcuaServerWithAWrongClockIsReplayedWithItsArrival()
      throws IOException, InterruptedException {
    var payload =
        "{'device':'d','name':'v','value':'7','numeric':true,'status':0,'serverTime':'2200-01-01T00:00:00Z','sourceTime':''}";
    var message =
        new DeviceMessage(
            "ns=2;s=V", payload.replace('\'', '"').getBytes(UTF_8), clock.now(), false);
    var content = new Content.Mapped(message, Decoded.failed(Problem.Reason.FUTURE, ""));
    inbox.put(Inbox.Message.of("opcua", content, 0, () -> {}));
    writer.step(store);
    useMapping("opcua.d.values.v = 'ns=2;s=V'");
    assertThat(gateway("replay")).startsWith("1 ").contains("still kept as future: 1");
    Files.writeString(
        dir.resolve("gateway.toml"), "\nopcua.time = 'arrival'", StandardOpenOption.APPEND);
    assertThat(gateway("replay")).isEqualTo("0 stored: 1\n");
    assertThat(history("d")).containsExactly("v=7.0");
  }

  @Test
  void aBadFieldStaysKeptUntilItIsStoredOrNoLongerMapped()
      throws IOException, InterruptedException {
    receive("x/d", "{'t': %d000, 'a': 'warm', 'b': 'open'}".formatted(now));
    useMapping(RULE.replace("/a", "/typo") + "words.open = 1");
    assertThat(gateway("replay")).startsWith("1 stored: 0\n");
    useMapping(RULE.replace("/t'", "/none'"));
    assertThat(gateway("replay")).startsWith("1 stored: 0\n");
    useMapping(RULE.replace("/a", "/typo") + "words.open = 1");
    assertThat(gateway("replay")).startsWith("1 stored: 0\n");
    useMapping(RULE.replace("a = '/a', ", "") + "words.open = 1");
    assertThat(gateway("replay")).isEqualTo("0 stored: 1\n");
    assertThat(history("d")).containsExactly("b=1.0");
  }

  @Test
  void aLargePayloadIsKeptWholeUntilItIsDiscarded() throws IOException, InterruptedException {
    var payload = new byte[(9 << 20) + 1];
    new SplittableRandom(1).nextBytes(payload);
    receive("x/camera", payload);
    receive("y", "1");
    var joined = new ByteArrayOutputStream();
    for (var line : gateway("kept --json --reason oversized").substring(2).lines().toList()) {
      joined.write(new JsonMapper().readTree(line).get("payload_base64").binaryValue());
    }
    assertThat(Arrays.mismatch(joined.toByteArray(), payload)).isEqualTo(-1);
    assertThat(gateway("replay")).startsWith("1 ").contains("oversized: 1\n", "unmapped: 1\n");
    assertThat(gateway("discard")).startsWith("1 ").contains("--all");
    assertThat(gateway("discard --reason large")).startsWith("2 ").contains("oversized");
    assertThat(gateway("discard --topic x/#")).isEqualTo("0 discarded: 1\n");
    assertThat(gateway("kept --json")).contains("\"payload\":\"1\"").hasLineCount(1);
    assertThat(gateway("discard --all")).isEqualTo("0 discarded: 1\n");
    assertThat(gateway("kept")).isEqualTo("0 ");
  }

  @Test
  void withoutAClusterNoneSucceeds() throws IOException {
    configure("127.0.0.1:" + FreePorts.next());
    var runs =
        Stream.of("kept", "replay", "discard --all")
            .map(line ->
                CompletableFuture.supplyAsync(
                    () -> gateway(line), task -> new Thread(task).start()))
            .toList();
    assertThat(runs)
        .map(CompletableFuture::join)
        .allMatch(output -> output.startsWith("1 cairn: "));
  }
}
