/// Decides the next safe step from the wanted and the observed cluster. Pure: it keeps no state, so
/// a run can end at any point and another can continue. Start at [dev.cairn.cluster.plan.Planner].
@NullMarked
package dev.cairn.cluster.plan;

import org.jspecify.annotations.NullMarked;
