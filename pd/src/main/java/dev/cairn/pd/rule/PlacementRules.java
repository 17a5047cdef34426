package dev.cairn.pd.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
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
public final class PlacementRules {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final byte[] REMOVED = "{}".getBytes(UTF_8);

  private final MetaStore meta;
  private final Supplier<Rule> usual;
  private final IntConsumer counted;
  private Draft now = new Draft();
  private boolean defaultRemoved;
  private @Nullable RuleSet set;
  private @Nullable Rule setFor;

  /// Loads the rules from `meta`.
  ///
  /// @param usual supplies the unmodified default rule; its count applies to a modified one too
  /// @param counted called when a change gives the default rule a different count
  public PlacementRules(MetaStore meta, Supplier<Rule> usual, IntConsumer counted) {
    this.meta = meta;
    this.usual = usual;
    this.counted = counted;
    for (var pair : meta.range(MetaKeys.RULES, Integer.MAX_VALUE)) {
      var json = parse(pair.key(), pair.value());
      if (json.isEmpty()) {
        defaultRemoved = true;
      } else {
        now.put(RuleJson.toRule(json));
      }
    }
    for (var pair : meta.range(MetaKeys.RULE_GROUPS, Integer.MAX_VALUE)) {
      now.put(RuleJson.toGroup(parse(pair.key(), pair.value())));
    }
  }

  private static JsonNode parse(Key key, byte[] value) {
    try {
      return JSON.readTree(new String(value, UTF_8));
    } catch (JsonProcessingException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "corrupt placement rule record in PD metadata at key '" + key + "'",
          e);
    }
  }

  /// A mutable copy of the rules and groups, used during a change.
  public static final class Draft {
    private final TreeMap<String, Rule> rules = new TreeMap<>();
    private final TreeMap<String, RuleGroup> groups = new TreeMap<>();

    private Draft() {}

    private Draft copy() {
      var copy = new Draft();
      copy.rules.putAll(rules);
      copy.groups.putAll(groups);
      return copy;
    }

    /// All rules, ordered by id.
    public List<Rule> rules() {
      return new ArrayList<>(rules.values());
    }

    /// Adds a rule or replaces the one with the same id.
    public void put(Rule rule) {
      rules.put(rule.id().toString(), rule);
    }

    /// Removes a rule if it exists.
    public void remove(Rule.Id id) {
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
  public RuleSet inForce() {
    var standard = usual.get();
    var known = set;
    if (known == null || !standard.equals(setFor)) {
      var whole = whole(standard);
      known = new RuleSet(whole.rules(), whole.groups);
      set = known;
      setFor = standard;
    }
    return known;
  }

  private Draft whole(Rule standard) {
    var whole = now.copy();
    var changed = now.rules.get(Rule.DEFAULT.toString());
    if (changed != null) {
      // A Region has one leader, whatever max-replicas says.
      whole.put(changed.role() == Rule.Role.LEADER ? changed : changed.withCount(standard.count()));
    } else if (!defaultRemoved) {
      whole.put(standard);
    }
    return whole;
  }

  /// Applies a change atomically. If the result is invalid, throws [IllegalArgumentException] and
  /// changes nothing. Durable when this returns.
  public void change(Consumer<Draft> work) {
    var standard = usual.get();
    var next = whole(standard);
    work.accept(next);
    var nextSet = new RuleSet(next.rules(), next.groups);
    var ofDefault = next.rules.get(Rule.DEFAULT.toString());
    if (ofDefault != null && ofDefault.equals(standard.withCount(ofDefault.count()))) {
      next.remove(Rule.DEFAULT);
    }
    if (ofDefault != null
        && ofDefault.role() != Rule.Role.LEADER
        && ofDefault.count() != standard.count()) {
      counted.accept(ofDefault.count());
    }
    var batch = new MetaBatch();
    meta.range(MetaKeys.RULES, Integer.MAX_VALUE).forEach(pair -> batch.delete(pair.key()));
    meta.range(MetaKeys.RULE_GROUPS, Integer.MAX_VALUE).forEach(pair -> batch.delete(pair.key()));
    for (Rule rule : next.rules.values()) {
      batch.put(MetaKeys.rule(rule.id().toString()), bytes(RuleJson.toJson(rule)));
    }
    for (RuleGroup group : next.groups.values()) {
      batch.put(MetaKeys.ruleGroup(group.id()), bytes(RuleJson.toJson(group)));
    }
    if (ofDefault == null) {
      batch.put(MetaKeys.rule(Rule.DEFAULT.toString()), REMOVED);
    }
    meta.apply(batch);
    now = next;
    defaultRemoved = ofDefault == null;
    set = nextSet;
    setFor = standard;
  }

  private static byte[] bytes(JsonNode json) {
    return json.toString().getBytes(UTF_8);
  }
}
