package dev.cairn.pd.schedule.rule;

/// The priority of a group of placement rules.
///
/// @param index groups with a higher index apply later
/// @param override whether the group disables earlier groups wherever it has rules
public record RuleGroup(String id, int index, boolean override) {
  public RuleGroup {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("a rule group needs an id");
    }
  }

  /// The defaults for a group that has not been configured.
  static RuleGroup withDefaults(String id) {
    return new RuleGroup(id, 0, false);
  }
}
