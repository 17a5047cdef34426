package dev.cairn.pd.schedule.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.json.Json;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Manages the placement rules. Besides user-defined rules there is the default rule, whose count
/// follows `max-replicas`. It is persisted only if it was removed or changed in something other
/// than its count. Not thread-safe.
public final class RuleManager {
  private static final byte[] REMOVED = "{}".getBytes(UTF_8);

  private final MetaStore meta;
  private final Supplier<PlacementRule> defaultRuleSupplier;
  private final IntConsumer onDefaultCountChanged;
  private Draft persisted = new Draft();
  private boolean defaultRemoved;
  private @Nullable RuleSet cachedRuleSet;
  private @Nullable PlacementRule cachedForDefault;

  /// Loads the rules from `meta`.
  ///
  /// @param defaultRuleSupplier supplies the unmodified default rule; its count applies to a
  ///   modified one too
  /// @param onDefaultCountChanged called when a change gives the default rule a different count
  public RuleManager(
      MetaStore meta,
      Supplier<PlacementRule> defaultRuleSupplier,
      IntConsumer onDefaultCountChanged) {
    this.meta = meta;
    this.defaultRuleSupplier = defaultRuleSupplier;
    this.onDefaultCountChanged = onDefaultCountChanged;
    for (var pair : meta.range(MetaKeys.RULES, Integer.MAX_VALUE)) {
      var json = parse(pair.key(), pair.value());
      if (json.isEmpty()) {
        defaultRemoved = true;
      } else {
        persisted.put(RuleJson.toRule(json));
      }
    }
    for (var pair : meta.range(MetaKeys.RULE_GROUPS, Integer.MAX_VALUE)) {
      persisted.put(RuleJson.toGroup(parse(pair.key(), pair.value())));
    }
  }

  private static JsonNode parse(Key key, byte[] value) {
    try {
      return Json.TREE_READER.readTree(new String(value, UTF_8));
    } catch (JsonProcessingException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "corrupt placement rule record in PD metadata at key '" + key + "'",
          e);
    }
  }

  /// A mutable copy of the rules and groups, used during a change.
  public static final class Draft {
    private final TreeMap<String, PlacementRule> rules = new TreeMap<>();
    private final TreeMap<String, RuleGroup> groups = new TreeMap<>();

    private Draft() {}

    private Draft copy() {
      var copy = new Draft();
      copy.rules.putAll(rules);
      copy.groups.putAll(groups);
      return copy;
    }

    /// All rules, ordered by id.
    public List<PlacementRule> rules() {
      return new ArrayList<>(rules.values());
    }

    /// Adds a rule or replaces the one with the same id.
    public void put(PlacementRule rule) {
      rules.put(rule.id().toString(), rule);
    }

    /// Removes a rule if it exists.
    public void remove(PlacementRule.Id id) {
      rules.remove(id.toString());
    }

    /// Sets a group's configuration.
    public void put(RuleGroup group) {
      groups.put(group.id(), group);
    }

    /// Removes a group's configuration.
    public void removeGroup(String id) {
      groups.remove(id);
    }
  }

  /// The effective rules.
  public RuleSet effectiveRules() {
    var defaultRule = defaultRuleSupplier.get();
    var ruleSet = cachedRuleSet;
    if (ruleSet == null || !defaultRule.equals(cachedForDefault)) {
      var draft = withDefaultRule(defaultRule);
      ruleSet = new RuleSet(draft.rules(), draft.groups);
      cachedRuleSet = ruleSet;
      cachedForDefault = defaultRule;
    }
    return ruleSet;
  }

  /// Whether `max-replicas` decides the number of replicas of any key.
  public boolean followsDefaultCount() {
    return effectiveRules()
        .applied(PlacementRule.DEFAULT)
        .filter(rule -> rule.role() != PlacementRule.Role.LEADER)
        .isPresent();
  }

  /// Whether `isolation-level` applies to any key.
  public boolean followsDefaultLocation() {
    return followsDefaultCount() && !persisted.rules.containsKey(PlacementRule.DEFAULT.toString());
  }

  private Draft withDefaultRule(PlacementRule defaultRule) {
    var draft = persisted.copy();
    var changed = persisted.rules.get(PlacementRule.DEFAULT.toString());
    if (changed != null) {
      // A Region has one leader, whatever max-replicas says.
      draft.put(
          changed.role() == PlacementRule.Role.LEADER
              ? changed
              : changed.withCount(defaultRule.count()));
    } else if (!defaultRemoved) {
      draft.put(defaultRule);
    }
    return draft;
  }

  /// Applies a change atomically. If the result is invalid, throws [IllegalArgumentException] and
  /// changes nothing. Durable when this returns.
  public void update(Consumer<Draft> work) {
    var defaultRule = defaultRuleSupplier.get();
    var next = withDefaultRule(defaultRule);
    work.accept(next);
    RuleOverlap.check(
        effectiveRules().rules().stream().map(PlacementRule::range),
        next.rules().stream().map(PlacementRule::range));
    var nextSet = new RuleSet(next.rules(), next.groups);
    var nextDefault = next.rules.get(PlacementRule.DEFAULT.toString());
    if (nextDefault != null && nextDefault.equals(defaultRule.withCount(nextDefault.count()))) {
      next.remove(PlacementRule.DEFAULT);
    }
    if (nextDefault != null
        && nextDefault.role() != PlacementRule.Role.LEADER
        && nextDefault.count() != defaultRule.count()) {
      onDefaultCountChanged.accept(nextDefault.count());
    }
    var batch = new MetaBatch();
    meta.range(MetaKeys.RULES, Integer.MAX_VALUE).forEach(pair -> batch.delete(pair.key()));
    meta.range(MetaKeys.RULE_GROUPS, Integer.MAX_VALUE).forEach(pair -> batch.delete(pair.key()));
    for (PlacementRule rule : next.rules.values()) {
      batch.put(MetaKeys.rule(rule.id().toString()), bytes(RuleJson.toJson(rule)));
    }
    for (RuleGroup group : next.groups.values()) {
      batch.put(MetaKeys.ruleGroup(group.id()), bytes(RuleJson.toJson(group)));
    }
    if (nextDefault == null) {
      batch.put(MetaKeys.rule(PlacementRule.DEFAULT.toString()), REMOVED);
    }
    meta.apply(batch);
    persisted = next;
    defaultRemoved = nextDefault == null;
    cachedRuleSet = nextSet;
    cachedForDefault = defaultRule;
  }

  private static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(UTF_8);
  }
}
