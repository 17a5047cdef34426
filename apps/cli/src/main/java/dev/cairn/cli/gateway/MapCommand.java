package dev.cairn.cli.gateway;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.DeviceMessage;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/// `cairn gateway map`.
@SuppressWarnings("FieldCanBeFinal") // picocli sets them
@Command(
    name = "map",
    description =
        "Shows what the mapping makes of one MQTT message. Needs no cluster or broker. Exits with 1 if the message would not be wholly stored.")
final class MapCommand extends CliCommand {
  /// Enough for the largest `mqtt.max-payload` in hex.
  private static final int INPUT_BYTES_MAX = 4 << 20;

  @ParentCommand private @Nullable GatewayCommand parent;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic of the message.")
  private String topic = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PAYLOAD",
      description = "The payload. Default: --file, or standard input.")
  private @Nullable String text;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the payload from this file.")
  private @Nullable Path file;

  @Option(names = "--hex", description = "The payload is given in hexadecimal.")
  private boolean isHex;

  @Option(names = "--retained", description = "Treat it as a retained message.")
  private boolean isRetained;

  @Option(
      names = "--mapping",
      paramLabel = "FILE",
      description = "Use this mapping with the default settings, and read no configuration file.")
  private @Nullable Path mappingFile;

  @Option(
      names = "--arrival",
      paramLabel = "TIME",
      converter = HistoryCommand.TimeConverter.class,
      description = "When it arrived: 2026-03-01T14:30:00Z, or an age such as 15m. Default: now.")
  private HistoryCommand.Time arrival = now -> now.get();

  @Override
  public Integer call() {
    requireValid(
        !topic.isEmpty() && !CharMatcher.anyOf("+#").matchesAnyOf(topic),
        "the topic of a message cannot be empty, or contain + or #");
    var gateway = Objects.requireNonNull(parent);
    var config =
        mappingFile == null
            ? gateway.config()
            : GatewayConfig.of(ConfigSource.toml("defaults", ""));
    var mapping =
        mappingFile == null
            ? gateway.mapping(config)
            : new Mapping(ConfigSourceBuilder.read(mappingFile, "--mapping").getFirst());
    var message = new DeviceMessage(topic, payload(), arrival.resolve(Instant::now), isRetained);
    var decoded = mapping.map(message, config.mqtt().maxPayload().bytes());
    mapping.ruleName(topic).ifPresent(name -> say("rule\t" + new TextNode(name)));
    var reading = decoded.reading();
    var problem = decoded.problem();
    if (problem != null) {
      print(problem);
    }
    boolean isExpired = false;
    if (reading != null) {
      isExpired = reading.time().isBefore(message.arrival().minus(config.retention()));
      if (isExpired) {
        print(Problem.expired(reading));
      }
      print(reading);
    }
    console().checkOutput();
    return problem == null && !isExpired ? Exit.OK : Exit.FAILED;
  }

  private void print(Reading reading) {
    say("device\t" + new TextNode(reading.device()));
    say("time\t" + reading.time());
    for (var value : reading.values()) {
      var labels = JsonNodeFactory.instance.objectNode();
      value.series().labels().forEach(labels::put);
      say("value\t" + value.series().name() + "\t" + value.number() + "\t" + labels);
    }
  }

  private void print(Problem problem) {
    say(
        "problem\t"
            + problem.reason().label()
            + "\t"
            + Printable.of(problem.detail().getBytes(UTF_8)));
  }

  private byte[] payload() {
    requireValid(text == null || file == null, "give either PAYLOAD or --file");
    var bytes = text == null ? read() : text.getBytes(UTF_8);
    if (!isHex) {
      return bytes;
    }
    var digits = CharMatcher.whitespace().removeFrom(new String(bytes, UTF_8));
    requireValid(
        digits.length() % 2 == 0 && digits.chars().allMatch(HexFormat::isHexDigit),
        "--hex expects pairs of hexadecimal digits, such as 08fd");
    return HexFormat.of().parseHex(digits);
  }

  private byte[] read() {
    try {
      if (file == null) {
        return readAll(console().in());
      }
      try (var in = Files.newInputStream(file)) {
        return readAll(in);
      }
    } catch (NoSuchFileException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "--file " + file + " does not exist", e);
    } catch (IOException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "the payload cannot be read: " + e, e);
    }
  }

  private static byte[] readAll(InputStream in) throws IOException {
    var bytes = in.readNBytes(INPUT_BYTES_MAX + 1);
    requireValid(bytes.length <= INPUT_BYTES_MAX, "the payload exceeds any mqtt.max-payload");
    return bytes;
  }
}
