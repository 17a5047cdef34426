/// History checkers. Each takes a history of client operations ([dev.cairn.sim.history]) and
/// returns a [dev.cairn.sim.check.Complaint] if no correct system could have produced it. They use
/// no clock, randomness or threads.
///
/// - [dev.cairn.sim.check.Linearizability]: registers.
/// - [dev.cairn.sim.check.Cycles]: list-append transactions, by isolation level.
/// - [dev.cairn.sim.check.BankCheck], [dev.cairn.sim.check.SetCheck],
///   [dev.cairn.sim.check.CounterCheck], [dev.cairn.sim.check.TimestampCheck]: one workload each.
@NullMarked
package dev.cairn.sim.check;

import org.jspecify.annotations.NullMarked;
