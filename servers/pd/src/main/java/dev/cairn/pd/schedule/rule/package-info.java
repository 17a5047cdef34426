/// Placement rules: their definition ([dev.cairn.pd.rule.PlacementRule]), which apply to a key
/// ([dev.cairn.pd.rule.RuleSet]) and how a Region's peers fit them ([dev.cairn.pd.rule.RegionFit]).
/// [dev.cairn.pd.checker.RuleChecker] enforces them.
@NullMarked
package dev.cairn.pd.rule;

import org.jspecify.annotations.NullMarked;
