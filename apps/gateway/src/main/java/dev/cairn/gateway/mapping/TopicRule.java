package dev.cairn.gateway.mapping;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.Default;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Maps the messages of some MQTT topics. Immutable.
final class TopicRule {
  private static final String ARRIVAL = "arrival";

  /// The exponent is short, so that no number is expensive to convert.
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?[0-9]{1,40}(\\.[0-9]{1,80})?([eE][-+]?[0-9]{1,3})?");

  /// Also takes an offset without a colon.
  private static final DateTimeFormatter DATE_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .parseLenient()
          .appendOffset("+HH", "Z")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  enum Unit {
    S(9),
    MS(6),
    US(3),
    NS(0);

    private final int nanosExponent;

    Unit(int nanosExponent) {
      this.nanosExponent = nanosExponent;
    }
  }

  /// A table `[mqtt.NAME]`.
  record Settings(
      @Default("") String topic,
      @Default("json") String decoder,
      @Default("0") int size,
      @Default("") String time,
      @Default("ms") Unit timeUnit,
      @Default("") Map<String, String> values,
      @Default("") Map<String, String> labels) {}

  private record Field(String name, String selector, BigDecimal factor) {}

  private final Settings settings;
  private final TopicPattern topics;
  private final Decoder decoder;
  private final List<Field> fields = new ArrayList<>();

  TopicRule(Settings settings, Decoder decoder) {
    this.settings = settings;
    this.decoder = decoder;
    this.topics = TopicPattern.parse(settings.topic);
    checkArgument(
        !settings.time.isEmpty(),
        "time is required: the field with the device's time, by which a redelivery is recognized, or \"arrival\"");
    if (!settings.time.equals(ARRIVAL)) {
      decoder.check(settings.time);
    }
    settings.labels.values().forEach(decoder::check);
    var labels = new HashMap<String, String>();
    Stream.concat(topics.names().stream(), settings.labels.keySet().stream())
        .forEach(name ->
            checkArgument(labels.put(name, name) == null, "the label '%s' is defined twice", name));
    checkArgument(
        labels.remove(Series.DEVICE) != null,
        "name the device with {device} in the topic, or with labels.device");
    checkArgument(
        !settings.values.isEmpty() && settings.values.size() <= Reading.VALUES_MAX,
        "values needs 1 to %s entries",
        Reading.VALUES_MAX);
    settings.values.forEach((name, text) -> {
      var parts = text.split(" *\\* *", 2);
      decoder.check(parts[0]);
      fields.add(
          new Field(
              new Series(name, labels).name(),
              parts[0],
              parts.length == 1 ? BigDecimal.ONE : decimal(parts[1], "the factor of " + name)));
    });
  }

  String filter() {
    return topics.filter();
  }

  boolean usesArrival() {
    return settings.time.equals(ARRIVAL);
  }

  boolean matches(String topic) {
    return topics.match(topic) != null;
  }

  /// The topic must match.
  Decoded map(DeviceMessage message) {
    var labels = Objects.requireNonNull(topics.match(message.topic()));
    if (message.isRetained() && usesArrival()) {
      return Decoded.failed(Problem.Reason.RETAINED, "it is a retained message of unknown age");
    }
    var payload = message.payload();
    checkArgument(
        settings.size == 0 || payload.length == settings.size,
        "it has %s bytes instead of %s",
        payload.length,
        settings.size);
    var decoded = decoder.decode(payload);
    settings.labels.forEach((name, selector) ->
        labels.put(name, Objects.requireNonNullElse(decoded.get(selector), "")));
    var device = Objects.requireNonNull(labels.remove(Series.DEVICE));
    var values = new ArrayList<Reading.Value>();
    for (var field : fields) {
      var text = decoded.get(field.selector);
      if (text != null) {
        values.add(new Reading.Value(new Series(field.name, labels), number(text, field)));
      }
    }
    return Decoded.of(
        new Reading(
            device,
            usesArrival() ? Reading.toNanos(message.arrival()) : nanos(decoded),
            message.id(),
            values));
  }

  private static double number(String text, Field field) {
    return switch (text) {
      case "true" -> field.factor.doubleValue();
      case "false" -> 0;
      case "NaN", "Infinity", "-Infinity" -> Double.parseDouble(text) * field.factor.signum();
      default -> decimal(text, field.name).multiply(field.factor).doubleValue();
    };
  }

  private static BigDecimal decimal(String text, String what) {
    checkArgument(NUMBER.matcher(text).matches(), "%s is not a number: %s", what, text);
    return new BigDecimal(text);
  }

  private long nanos(Decoder.Fields decoded) {

    var text = decoded.get(settings.time);
    if (text == null) {
      throw new IllegalArgumentException("it has no time at " + settings.time);
    }
    try {
      return NUMBER.matcher(text).matches()
          ? new BigDecimal(text)
              .movePointRight(settings.timeUnit.nanosExponent)
              .toBigInteger()
              .longValueExact()
          : Reading.toNanos(DATE_TIME.parse(text.replace(' ', 'T'), Instant::from));
    } catch (ArithmeticException | DateTimeException e) {
      throw new IllegalArgumentException(
          "the time is neither in RFC 3339 nor a number in the time-unit: " + text, e);
    }
  }
}
