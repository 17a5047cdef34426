/// Operators, which change a Region step by step. An [dev.cairn.pd.operator.Operator] advances
/// through its [dev.cairn.pd.operator.OperatorStep]s as heartbeats show them done, and
/// [dev.cairn.pd.operator.OperatorController] runs at most one per Region.
@NullMarked
package dev.cairn.pd.operator;

import org.jspecify.annotations.NullMarked;
