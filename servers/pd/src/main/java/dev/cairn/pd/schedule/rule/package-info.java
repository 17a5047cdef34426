/// Placement rules: their definition ([dev.cairn.pd.schedule.rule.PlacementRule]), which apply to a
/// key ([dev.cairn.pd.schedule.rule.RuleSet]) and how a Region's peers fit them
/// ([dev.cairn.pd.schedule.rule.RegionFit]). [dev.cairn.pd.schedule.checker.RuleChecker] enforces
/// them.
@NullMarked
package dev.cairn.pd.schedule.rule;

import org.jspecify.annotations.NullMarked;
