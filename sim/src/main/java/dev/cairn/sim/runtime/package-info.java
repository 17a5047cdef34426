/// A world in one thread: virtual time, machines with clocks and disks, processes whose threads run
/// one at a time in an order that a seed decides, and a network between them. It knows nothing of
/// Regions or Raft; it is what [dev.cairn.base.env.Env] promises, kept to the letter and no
/// further.
///
/// - [dev.cairn.sim.runtime.World] is time: a queue of events.
/// - [dev.cairn.sim.runtime.Machine] survives crashes: its clock and its disk.
/// - [dev.cairn.sim.runtime.SimProcess] does not: its threads are [dev.cairn.sim.runtime.Fiber]s.
/// - [dev.cairn.sim.runtime.SimNetwork] carries what one machine has for another.
///
/// Everything random is drawn from [dev.cairn.sim.runtime.Chance], which the seed begins.
@NullMarked
package dev.cairn.sim.runtime;

import org.jspecify.annotations.NullMarked;
