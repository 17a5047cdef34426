/// Fault drills: each injects a fault while clients run, and reports what the clients observed.
/// Start with [dev.cairn.tools.drill.DrillRunner] and [dev.cairn.tools.drill.DrillRound].
@NullMarked
package dev.cairn.tools.drill;

import org.jspecify.annotations.NullMarked;
