package dev.cairn.pd.schedule.label;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.json.Json;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.pd.schedule.rule.RuleOverlap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages Region label rules. PD interprets two labels:
///
/// | label | effect on the Region |
/// |---|---|
/// | `schedule=deny` | neither balanced nor merged |
/// | `merge_option=deny` | not merged |
///
/// Replica repair and leader eviction still apply. Regions are split at rule boundaries, so that a
/// label covers whole Regions. Not thread-safe.
public final class RegionLabeler {
  /// Begins the id of the rule that PD adds when it splits a keyspace off.
  public static final String KEYSPACE_RULE_PREFIX = "keyspaces/";

  private static final String DENY = "deny";

  private final MetaStore meta;
  private final Clock clock;
  private final TreeMap<String, LabelRule> rules = new TreeMap<>();

  /// The rules that apply from each key up to the next one.
  private final TreeMap<Key, List<LabelRule>> byStart = new TreeMap<>();

  /// Loads the rules from `meta`.
  public RegionLabeler(MetaStore meta, Clock clock) {
    this.meta = meta;
    this.clock = clock;
    for (var pair : meta.range(MetaKeys.REGION_LABELS, Integer.MAX_VALUE)) {
      try {
        var rule = LabelJson.toRule(Json.TREE_READER.readTree(new String(pair.value(), UTF_8)), 0);
        rules.put(rule.id(), rule);
      } catch (JsonProcessingException e) {
        throw new CairnException(
            ErrorCode.FILE_CORRUPT,
            "corrupt region label rule in PD metadata at key '" + pair.key() + "'",
            e);
      }
    }
    rebuildIndex();
  }

  private void rebuildIndex() {
    byStart.clear();
    byStart.put(Key.EMPTY, new ArrayList<>());
    for (LabelRule rule : rules.values()) {
      for (KeyRange range : rule.ranges()) {
        byStart.putIfAbsent(range.start(), new ArrayList<>());
        byStart.putIfAbsent(range.end(), new ArrayList<>());
      }
    }
    for (LabelRule rule : rules.values()) {
      for (KeyRange range : rule.ranges()) {
        segmentsIn(range, true).values().forEach(applicable -> applicable.add(rule));
      }
    }
  }

  private NavigableMap<Key, List<LabelRule>> segmentsIn(KeyRange range, boolean includeStart) {
    return range.end().isEmpty()
        ? byStart.tailMap(range.start(), includeStart)
        : byStart.subMap(range.start(), includeStart, range.end(), false);
  }

  /// All rules, ordered by id.
  public List<LabelRule> rules() {
    return List.copyOf(rules.values());
  }

  /// The rule with that id, or null.
  public @Nullable LabelRule rule(String id) {
    return rules.get(id);
  }

  /// Parses a rule. A missing `start_at` means now.
  public LabelRule parse(JsonNode json) {
    return LabelJson.toRule(json, clock.wallMillis());
  }

  /// Deletes the rules in `deletes`, then adds or replaces those in `puts`. Durable when this
  /// returns.
  public void patch(Collection<String> deletes, Collection<LabelRule> puts) {
    var next = new TreeMap<>(rules);
    deletes.forEach(next::remove);
    puts.forEach(rule -> next.put(rule.id(), rule));
    RuleOverlap.check(ranges(rules), ranges(next));
    var batch = new MetaBatch();
    deletes.forEach(id -> batch.delete(MetaKeys.regionLabel(id)));
    for (LabelRule rule : puts) {
      var json = LabelJson.toJson(rule).toString();
      batch.put(MetaKeys.regionLabel(rule.id()), json.getBytes(UTF_8));
    }
    meta.apply(batch);
    rules.clear();
    rules.putAll(next);
    rebuildIndex();
  }

  private static Stream<KeyRange> ranges(Map<String, LabelRule> rules) {
    return rules.values().stream().flatMap(rule -> rule.ranges().stream());
  }

  /// Deletes the rules whose labels have all expired.
  public void expire() {
    long now = clock.wallMillis();
    var expired =
        rules.values().stream()
            .filter(rule -> rule.labels().stream().allMatch(label -> label.isExpired(now)))
            .map(LabelRule::id)
            .toList();
    if (!expired.isEmpty()) {
      patch(expired, List.of());
    }
  }

  /// The labels of a Region with this range, by key.
  public Map<String, String> labelsOf(KeyRange range) {
    var found = new TreeMap<String, String>();
    if (!rules.isEmpty()) {
      long now = clock.wallMillis();
      var applicable = new ArrayList<>(byStart.floorEntry(range.start()).getValue());
      segmentsIn(range, false).values().forEach(applicable::addAll);
      applicable.stream()
          .sorted(Comparator.comparingInt(LabelRule::index))
          .flatMap(rule -> rule.labels().stream())
          .filter(label -> !label.isExpired(now))
          .forEach(label -> found.put(label.key(), label.value()));
    }
    return found;
  }

  /// Whether a Region with this range may be balanced.
  public boolean maySchedule(KeyRange range) {
    return !DENY.equals(labelsOf(range).get("schedule"));
  }

  /// Whether a Region with this range may be merged into another.
  public boolean mayMerge(KeyRange range) {
    var labels = labelsOf(range);
    return !DENY.equals(labels.get("schedule")) && !DENY.equals(labels.get("merge_option"));
  }

  /// The rule boundaries inside the range.
  public List<Key> splitKeys(KeyRange range) {
    return List.copyOf(segmentsIn(range, false).keySet());
  }
}
