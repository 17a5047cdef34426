package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.Default;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.tomlj.TomlTable;

/// A mapping file, which has the tables `[mqtt.NAME]` and `[opcua.DEVICE]`. Immutable.
public final class Mapping {
  private static final String VALUES = "values";
  private static final String WORDS = "words";

  private final Map<String, Decoder> plugIns = new TreeMap<>();
  private final List<TopicRule> rules = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  /// An OPC UA variable.
  public record Node(String id, String device, Series series) {}

  /// A table `[opcua.DEVICE]`.
  record DeviceSettings(
      @Default("") Map<String, String> values, @Default("") Map<String, String> labels) {}

  /// Throws [CairnException] (CONFIG_INVALID) with the file and line.
  public Mapping(ConfigSource source) {
    ServiceLoader.load(Decoder.class).forEach(decoder -> plugIns.put(decoder.name(), decoder));
    var file = (ConfigSource.Document) source;
    for (var kind : file.root().keySet()) {
      if (!Set.of("mqtt", "opcua").contains(kind)
          || !(file.root().get(List.of(kind)) instanceof TomlTable tables)) {
        throw invalid(file, List.of(kind), "expected a table [mqtt.NAME] or [opcua.DEVICE]");
      }
      for (var name : tables.keySet()) {
        add(file, kind, name);
      }
    }
  }

  private void add(ConfigSource.Document file, String kind, String name) {
    var path = List.of(kind, name);
    if (!(file.root().get(path) instanceof TomlTable table)) {
      throw invalid(file, path, "expected a table [" + kind + ".NAME]");
    }
    try {
      if (kind.equals("mqtt")) {
        addRule(name, file.name(), table);
      } else {
        var settings = new ConfigSource.Document(file.name(), table, Set.of());
        addDevice(name, ConfigBinder.bind(ConfigRecords.defaults(DeviceSettings.class), settings));
      }
    } catch (IllegalArgumentException e) {
      var invalid = invalid(file, path, String.valueOf(e.getMessage()));
      invalid.addSuppressed(e);
      throw invalid;
    }
  }

  private void addRule(String name, String fileName, TomlTable table) {
    var settings =
        ConfigBinder.bind(
            ConfigRecords.defaults(TopicRule.Settings.class),
            new ConfigSource.Document(fileName, table, Set.of(VALUES, WORDS)));
    var values = ValueRule.parse(table.get(VALUES));
    var words = Words.parse(table.get(WORDS), values.keySet());
    rules.add(new TopicRule(name, settings, values, words, decoder(settings, values)));
  }

  /// A plug-in replaces a built-in decoder of its name.
  private Decoder decoder(TopicRule.Settings settings, Map<String, List<String>> values) {
    var decoders = new TreeMap<String, Decoder>();
    List.of(
            new JsonDecoder(ValueRule.selectsWholePayload(values)),
            new TextDecoder(settings.separator()),
            new BinaryDecoder())
        .forEach(decoder -> decoders.put(decoder.name(), decoder));
    decoders.putAll(plugIns);
    var decoder = decoders.get(settings.decoder());
    if (decoder == null) {
      throw new IllegalArgumentException(
          "unknown decoder '" + settings.decoder() + "'; available: " + decoders.keySet());
    }
    return decoder;
  }

  private void addDevice(String device, DeviceSettings settings) {
    Reading.checkDevice(device);
    checkArgument(!settings.values.isEmpty(), "values needs an entry");
    settings.values.forEach(
        (name, id) -> nodes.add(new Node(id, device, new Series(name, settings.labels))));
  }

  private static CairnException invalid(
      ConfigSource.Document file, List<String> path, String problem) {
    var position = file.root().inputPositionOf(path);
    return new CairnException(
        ErrorCode.CONFIG_INVALID,
        file.name()
            + (position == null ? "" : ":" + position.line())
            + ": "
            + String.join(".", path)
            + ": "
            + problem);
  }

  public List<String> topicFilters() {
    return rules.stream().map(TopicRule::filter).distinct().toList();
  }

  /// The filters of the rules with `time = "arrival"`, for which each delivery is a new reading.
  public Set<String> arrivalFilters() {
    return rules.stream()
        .filter(TopicRule::usesArrival)
        .map(TopicRule::filter)
        .collect(Collectors.toSet());
  }

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /// The name of the first rule that matches `topic`.
  public Optional<String> ruleName(String topic) {
    var levels = topic.split("/", -1);
    return rules.stream()
        .filter(rule -> rule.match(levels) != null)
        .map(TopicRule::name)
        .findFirst();
  }

  /// Applies the first rule that matches the topic. Does not throw.
  public Decoded map(DeviceMessage message, long payloadBytesMax) {
    return map(message, payloadBytesMax, Set.of());
  }

  /// As above, but a missing field is a problem if the rule maps it to one of the names in
  /// `required`.
  public Decoded map(DeviceMessage message, long payloadBytesMax, Set<String> required) {
    var levels = message.topic().split("/", -1);
    int size = message.payload().length;
    for (var rule : rules) {
      var labels = rule.match(levels);
      if (labels == null) {
        continue;
      }
      if (size > payloadBytesMax) {
        return Decoded.failed(Problem.Reason.OVERSIZED, size + " bytes exceed mqtt.max-payload");
      }
      var decoded = apply(rule, message, labels, required);
      // A plug-in may give values even for no bytes.
      return size == 0 && decoded.reading() == null
          ? Decoded.failed(Problem.Reason.EMPTY, "the payload is empty")
          : decoded;
    }
    return Decoded.failed(Problem.Reason.UNMAPPED, "no rule has this topic");
  }

  private static Decoded apply(
      TopicRule rule, DeviceMessage message, Map<String, String> labels, Set<String> required) {
    try {
      return rule.map(message, labels, required).rejectFuture(message.arrival());
    } catch (RuntimeException | StackOverflowError e) {
      // A plug-in may throw anything.
      return Decoded.failed(
          Problem.Reason.UNDECODABLE,
          e instanceof IllegalArgumentException ? String.valueOf(e.getMessage()) : e.toString());
    }
  }
}
