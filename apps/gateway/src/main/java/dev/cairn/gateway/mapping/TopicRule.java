package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.Default;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps the messages of some MQTT topics. Immutable.
final class TopicRule {
  private static final String ARRIVAL = "arrival";

  /// A table `[mqtt.NAME]`.
  ///
  /// @param values only makes the key known; [ValueRule] reads it
  /// @param words only makes the key known; [Words] reads it
  record Settings(
      @Default("") String topic,
      @Default("json") String decoder,
      @Default("") String separator,
      @Default("0") int size,
      @Default("") String time,
      @Default("ms") DeviceTime.Unit timeUnit,
      @Default("") String timeZone,
      @Default("") Map<String, String> values,
      @Default("") Map<String, String> labels,
      @Default("") Map<String, String> words) {}

  private final String name;
  private final Settings settings;
  private final TopicPattern topics;
  private final Decoder decoder;
  private final DeviceTime time;
  private final List<ValueRule> valueRules = new ArrayList<>();

  /// `words` has an entry for each of `values`.
  TopicRule(
      String name,
      Settings settings,
      Map<String, List<String>> values,
      Map<String, Words> words,
      Decoder decoder) {
    this.name = name;
    this.settings = settings;
    this.decoder = decoder;
    this.topics = TopicPattern.parse(settings.topic);
    this.time = new DeviceTime(settings.timeUnit, settings.timeZone);
    checkArgument(
        !settings.time.isEmpty(),
        "time is required: the field with the device's time, by which a redelivery is recognized, or \"arrival\"");
    checkArgument(
        settings.separator.isEmpty() || decoder instanceof TextDecoder,
        "separator needs decoder = \"text\"");
    if (!settings.time.equals(ARRIVAL)) {
      decoder.check(settings.time);
    }
    settings.labels.values().forEach(decoder::check);
    var labels = new HashMap<String, String>();
    Stream.concat(topics.names().stream(), settings.labels.keySet().stream())
        .forEach(label ->
            checkArgument(
                labels.put(label, label) == null, "the label '%s' is defined twice", label));
    checkArgument(
        labels.remove(Series.DEVICE) != null,
        "name the device with {device} in the topic, or with labels.device");
    checkArgument(
        !values.isEmpty() && values.size() <= Reading.VALUES_MAX,
        "values needs 1 to %s entries",
        Reading.VALUES_MAX);
    values.forEach((value, texts) ->
        valueRules.add(
            new ValueRule(
                value, texts, Objects.requireNonNull(words.get(value)), decoder, labels)));
  }

  String name() {
    return name;
  }

  String filter() {
    return topics.filter();
  }

  boolean usesArrival() {
    return settings.time.equals(ARRIVAL);
  }

  /// The labels in a topic, or null if it does not match.
  @Nullable Map<String, String> match(String[] levels) {
    return topics.match(levels);
  }

  /// `labels` is the result of [#match], and is changed.
  Decoded map(DeviceMessage message, Map<String, String> labels, Set<String> required) {
    if (message.isRetained() && usesArrival()) {
      return Decoded.failed(Problem.Reason.RETAINED, "it is a retained message of unknown age");
    }
    var payload = message.payload();
    checkArgument(
        settings.size == 0 || payload.length == settings.size,
        "it has %s bytes instead of %s",
        payload.length,
        settings.size);
    var fields = decoder.decode(payload);
    settings.labels.forEach((label, selector) ->
        labels.put(label, Objects.requireNonNullElse(fields.get(selector), "")));
    var device = Objects.requireNonNull(labels.remove(Series.DEVICE));
    var values = new ArrayList<Reading.Value>();
    var causesByName = new LinkedHashMap<String, String>();
    for (var rule : valueRules) {
      try {
        int before = values.size();
        rule.read(fields, labels, values);
        if (values.size() == before && required.contains(rule.name())) {
          causesByName.put(rule.name(), "its selector finds nothing");
        }
      } catch (BadFieldException e) {
        causesByName.put(rule.name(), String.valueOf(e.getMessage()));
      }
    }
    if (values.isEmpty()) {
      return causesByName.isEmpty()
          ? Decoded.failed(Problem.Reason.NO_VALUE, "it has none of the mapped values")
          : new Decoded(null, problem(Problem.Reason.UNDECODABLE, causesByName));
    }
    return new Decoded(
        new Reading(device, nanos(fields, message.arrival()), message.id(), values),
        causesByName.isEmpty() ? null : problem(Problem.Reason.PARTIAL, causesByName));
  }

  /// The names come first, since a long detail is cut.
  private static Problem problem(Problem.Reason reason, Map<String, String> causesByName) {
    var detail =
        "no value for "
            + String.join(", ", causesByName.keySet())
            + ": "
            + String.join("; ", causesByName.values());
    return new Problem(reason, detail, causesByName.keySet());
  }

  private long nanos(Decoder.Fields fields, Instant arrival) {
    if (usesArrival()) {
      return Reading.toNanos(arrival);
    }
    var text = fields.get(settings.time);
    if (text == null) {
      throw new IllegalArgumentException("it has no time at " + settings.time);
    }
    return time.nanos(text.strip(), arrival);
  }
}
