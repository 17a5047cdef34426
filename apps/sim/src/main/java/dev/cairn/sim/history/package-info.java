/// Histories: the operations that clients invoked, with their results and times. Both the
/// simulator's workloads and tests of real processes record them for the checkers.
@NullMarked
package dev.cairn.sim.history;

import org.jspecify.annotations.NullMarked;
