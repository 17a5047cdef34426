/// Operators, which change a Region step by step. An [dev.cairn.pd.schedule.operator.Operator]
/// advances through its [dev.cairn.pd.schedule.operator.OperatorStep]s as heartbeats show them
/// done, and [dev.cairn.pd.schedule.operator.OperatorController] runs at most one per Region.
@NullMarked
package dev.cairn.pd.schedule.operator;

import org.jspecify.annotations.NullMarked;
