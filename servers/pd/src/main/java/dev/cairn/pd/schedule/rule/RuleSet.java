package dev.cairn.pd.schedule.rule;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// An immutable set of placement rules, indexed by key. Every key has a rule for a replica that can
/// lead, and at most one leader rule.
///
/// The rules that cover a key are applied in order of group index, group id, rule index and rule
/// id. An overriding rule discards the earlier rules of its group, and an overriding group discards
/// all earlier groups. The remaining rules apply.
public final class RuleSet {
  private final List<PlacementRule> rules;
  private final Map<String, RuleGroup> groups;
  private final TreeMap<Key, List<PlacementRule>> byStart = new TreeMap<>();

  /// Builds the index. Throws [IllegalArgumentException] if the rules are invalid.
  public RuleSet(List<PlacementRule> rules, Map<String, RuleGroup> groups) {
    this.groups = Map.copyOf(groups);
    this.rules =
        rules.stream()
            .sorted(
                Comparator.comparingInt((PlacementRule rule) -> group(rule).index())
                    .thenComparing(rule -> rule.id().group())
                    .thenComparingInt(rule -> rule.priority().index())
                    .thenComparing(rule -> rule.id().name()))
            .toList();
    var starts = new TreeSet<Key>();
    starts.add(Key.EMPTY);
    for (PlacementRule rule : rules) {
      starts.add(rule.range().start());
      // An unbounded end is the empty key, which is already in the set.
      starts.add(rule.range().end());
    }
    for (Key start : starts) {
      var applicable = computeRulesAt(start);
      validate(start, applicable);
      if (byStart.isEmpty() || !byStart.lastEntry().getValue().equals(applicable)) {
        byStart.put(start, applicable);
      }
    }
  }

  private RuleGroup group(PlacementRule rule) {
    return groups.getOrDefault(rule.id().group(), RuleGroup.withDefaults(rule.id().group()));
  }

  private List<PlacementRule> computeRulesAt(Key key) {
    var earlier = new ArrayList<PlacementRule>();
    var groupRules = new ArrayList<PlacementRule>();
    for (PlacementRule rule : rules) {
      if (!rule.range().contains(key)) {
        continue;
      }
      if (!groupRules.isEmpty() && !groupRules.getFirst().id().group().equals(rule.id().group())) {
        earlier.addAll(groupRules);
        groupRules.clear();
      }
      if (groupRules.isEmpty() && group(rule).override()) {
        earlier.clear();
      }
      if (rule.priority().override()) {
        groupRules.clear();
      }
      groupRules.add(rule);
    }
    earlier.addAll(groupRules);
    return List.copyOf(earlier);
  }

  private static void validate(Key start, List<PlacementRule> applicable) {
    int voters = 0;
    int leaders = 0;
    for (PlacementRule rule : applicable) {
      voters += rule.role().mayLead() ? rule.count() : 0;
      leaders += rule.role() == PlacementRule.Role.LEADER ? 1 : 0;
    }
    var where = start.isEmpty() ? "the first keys" : "keys from " + start + " on";
    checkArgument(voters != 0, "%s would have no replica that can lead", where);
    checkArgument(leaders <= 1, "%s would have %s leaders", where, leaders);
  }

  /// All rules, in the order in which they are applied.
  public List<PlacementRule> rules() {
    return rules;
  }

  /// The configured groups, by id.
  public Map<String, RuleGroup> groups() {
    return groups;
  }

  /// The rule with this id, unless it is overridden for all keys.
  public Optional<PlacementRule> applied(PlacementRule.Id id) {
    return byStart.values().stream()
        .flatMap(List::stream)
        .filter(rule -> rule.id().equals(id))
        .findAny();
  }

  /// The rules that apply to a key.
  public List<PlacementRule> rulesAt(Key key) {
    return byStart.floorEntry(key).getValue();
  }

  /// The rules that apply to the whole range, or null if they differ within it. The range must then
  /// be split at [#splitKeys].
  public @Nullable List<PlacementRule> rulesFor(KeyRange range) {
    return splitKeys(range).isEmpty() ? rulesAt(range.start()) : null;
  }

  /// The keys inside the range at which the applicable rules change.
  public List<Key> splitKeys(KeyRange range) {
    var afterStart = byStart.tailMap(range.start(), false);
    return List.copyOf(
        (range.end().isEmpty() ? afterStart : afterStart.headMap(range.end(), false)).keySet());
  }
}
