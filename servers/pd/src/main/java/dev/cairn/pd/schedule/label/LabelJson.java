package dev.cairn.pd.schedule.label;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.DurationText;
import dev.cairn.pd.schedule.rule.RuleJson;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Locale;

/// Converts Region label rules to and from PD's JSON format, with keys in hexadecimal:
///
/// ```
/// {"id": "import/t1", "index": 0, "rule_type": "key-range",
///  "labels": [{"key": "schedule", "value": "deny", "ttl": "5m", "start_at": "Thu Dec 17 13:20:00 UTC 2026"}],
///  "data": [{"start_key": "7480", "end_key": "7481"}]}
/// ```
///
/// A `ttl` without `start_at` starts now. Invalid input throws [IllegalArgumentException].
public final class LabelJson {
  private static final String TYPE = "key-range";
  private static final HexFormat HEX = HexFormat.of();
  private static final DateTimeFormatter START_AT_FORMAT =
      DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss zzz yyyy", Locale.ENGLISH);

  private LabelJson() {}

  public static ObjectNode toJson(LabelRule rule) {
    var out = JsonNodeFactory.instance.objectNode().put("id", rule.id()).put("index", rule.index());
    var labels = out.putArray("labels");
    for (var label : rule.labels()) {
      var item = labels.addObject().put("key", label.key()).put("value", label.value());
      if (!label.ttl().isZero()) {
        var start = Instant.ofEpochMilli(label.startMillis()).atZone(ZoneOffset.UTC);
        item.put("ttl", DurationText.of(label.ttl()));
        item.put("start_at", START_AT_FORMAT.format(start).replace(" Z ", " UTC "));
      }
    }
    out.put("rule_type", TYPE);
    var data = out.putArray("data");
    for (KeyRange range : rule.ranges()) {
      data.addObject()
          .put("start_key", HEX.formatHex(range.start().bytes()))
          .put("end_key", HEX.formatHex(range.end().bytes()));
    }
    return out;
  }

  /// Parses a rule.
  public static LabelRule toRule(JsonNode json, long nowMillis) {
    var type = json.path("rule_type").asText();
    if (!type.equals(TYPE)) {
      throw new IllegalArgumentException("invalid rule type '" + type + "': it must be " + TYPE);
    }
    var labels = new ArrayList<LabelRule.Label>();
    for (var item : json.path("labels")) {
      var ttl = item.path("ttl").asText();
      var start = item.path("start_at").asText();
      labels.add(
          new LabelRule.Label(
              item.path("key").asText(),
              item.path("value").asText(),
              start.isEmpty() ? nowMillis : parseStartMillis(start),
              ttl.isEmpty() ? Duration.ZERO : DurationText.parse(ttl)));
    }
    var ranges = new ArrayList<KeyRange>();
    for (var item : json.path("data")) {
      ranges.add(new KeyRange(RuleJson.key(item, "start_key"), RuleJson.key(item, "end_key")));
    }
    return new LabelRule(json.path("id").asText(), json.path("index").asInt(), labels, ranges);
  }

  private static long parseStartMillis(String start) {
    try {
      return ZonedDateTime.parse(start, START_AT_FORMAT).toInstant().toEpochMilli();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "start_at must be like 'Thu Dec 17 13:20:00 UTC 2026', not '" + start + "'", e);
    }
  }
}
