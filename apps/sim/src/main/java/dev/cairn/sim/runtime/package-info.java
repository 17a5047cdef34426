/// The deterministic runtime: virtual time, machines with clocks and disks, processes whose threads
/// run one at a time in a seeded order, and a network, all on one thread. It knows nothing of
/// Regions or Raft. It provides the guarantees of [dev.cairn.base.env.Env] and no more.
///
/// - [dev.cairn.sim.runtime.World] holds the time and the event queue.
/// - [dev.cairn.sim.runtime.SimMachine] holds what survives a crash: the clock and the disk.
/// - [dev.cairn.sim.runtime.SimProcess] holds what does not: its [dev.cairn.sim.runtime.Fiber]s.
/// - [dev.cairn.sim.runtime.SimNetwork] carries messages between machines.
///
/// All randomness comes from [dev.cairn.sim.runtime.SeededRandom], initialized with the seed.
@NullMarked
package dev.cairn.sim.runtime;

import org.jspecify.annotations.NullMarked;
