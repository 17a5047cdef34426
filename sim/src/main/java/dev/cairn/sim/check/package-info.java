/// Judges of histories. Each takes what clients asked and heard ([dev.cairn.sim.history]) and
/// answers with a [dev.cairn.sim.check.Complaint] if no correct system could have answered so.
/// Pure: no clock, no chance, no threads.
///
/// - [dev.cairn.sim.check.Linearizability]: registers.
/// - [dev.cairn.sim.check.Cycles]: transactions over append lists, by level of isolation.
/// - [dev.cairn.sim.check.BankCheck], [dev.cairn.sim.check.SetCheck],
///   [dev.cairn.sim.check.CounterCheck], [dev.cairn.sim.check.TimestampCheck]: one law each.
@NullMarked
package dev.cairn.sim.check;

import org.jspecify.annotations.NullMarked;
