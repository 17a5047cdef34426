package dev.cairn.pd.rule;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
  private final List<Rule> rules;
  private final Map<String, RuleGroup> groups;
  private final TreeMap<Key, List<Rule>> byStart = new TreeMap<>();

  /// Builds the index. Throws [IllegalArgumentException] if the rules are invalid.
  public RuleSet(List<Rule> rules, Map<String, RuleGroup> groups) {
    this.groups = Map.copyOf(groups);
    this.rules =
        rules.stream()
            .sorted(
                Comparator.comparingInt((Rule rule) -> group(rule).index())
                    .thenComparing(rule -> rule.id().group())
                    .thenComparingInt(rule -> rule.order().index())
                    .thenComparing(rule -> rule.id().name()))
            .toList();
    var starts = new TreeSet<Key>();
    starts.add(Key.EMPTY);
    for (Rule rule : rules) {
      starts.add(rule.range().start());
      // An unbounded end is the empty key, which is already in the set.
      starts.add(rule.range().end());
    }
    for (Key start : starts) {
      var holding = holding(start);
      check(start, holding);
      if (byStart.isEmpty() || !byStart.lastEntry().getValue().equals(holding)) {
        byStart.put(start, holding);
      }
    }
  }

  private RuleGroup group(Rule rule) {
    return groups.getOrDefault(rule.id().group(), RuleGroup.usual(rule.id().group()));
  }

  private List<Rule> holding(Key key) {
    var earlier = new ArrayList<Rule>();
    var ofGroup = new ArrayList<Rule>();
    for (Rule rule : rules) {
      if (!rule.range().contains(key)) {
        continue;
      }
      if (!ofGroup.isEmpty() && !ofGroup.getFirst().id().group().equals(rule.id().group())) {
        earlier.addAll(ofGroup);
        ofGroup.clear();
      }
      if (ofGroup.isEmpty() && group(rule).override()) {
        earlier.clear();
      }
      if (rule.order().override()) {
        ofGroup.clear();
      }
      ofGroup.add(rule);
    }
    earlier.addAll(ofGroup);
    return List.copyOf(earlier);
  }

  private static void check(Key start, List<Rule> holding) {
    int voters = 0;
    int leaders = 0;
    for (Rule rule : holding) {
      voters += rule.role().mayLead() ? rule.count() : 0;
      leaders += rule.role() == Rule.Role.LEADER ? 1 : 0;
    }
    var where = start.isEmpty() ? "the first keys" : "keys from " + start + " on";
    if (voters == 0) {
      throw new IllegalArgumentException(where + " would have no replica that can lead");
    }
    if (leaders > 1) {
      throw new IllegalArgumentException(where + " would have " + leaders + " leaders");
    }
  }

  /// All rules, in the order in which they are applied.
  public List<Rule> rules() {
    return rules;
  }

  /// The configured groups, by id.
  public Map<String, RuleGroup> groups() {
    return groups;
  }

  /// The rules that apply to a key.
  public List<Rule> at(Key key) {
    return byStart.floorEntry(key).getValue();
  }

  /// The rules that apply to the whole range, or null if they differ within it. The range must then
  /// be split at [#cuts].
  public @Nullable List<Rule> over(KeyRange range) {
    return cuts(range).isEmpty() ? at(range.start()) : null;
  }

  /// The keys inside the range at which the applicable rules change.
  public List<Key> cuts(KeyRange range) {
    var behind = byStart.tailMap(range.start(), false);
    return List.copyOf(
        (range.end().isEmpty() ? behind : behind.headMap(range.end(), false)).keySet());
  }
}
