/// History checkers. Each takes a history of client operations ([dev.cairn.sim.history]) and
/// returns a [dev.cairn.sim.check.Anomaly] if no correct system could have produced it. They use
/// no clock, randomness or threads.
///
/// - [dev.cairn.sim.check.LinearizabilityChecker]: registers.
/// - [dev.cairn.sim.check.CycleChecker]: list-append transactions, by isolation level.
/// - [dev.cairn.sim.check.BankChecker], [dev.cairn.sim.check.SetChecker],
///   [dev.cairn.sim.check.CounterChecker], [dev.cairn.sim.check.TimestampChecker]: one workload each.
@NullMarked
package dev.cairn.sim.check;

import org.jspecify.annotations.NullMarked;
