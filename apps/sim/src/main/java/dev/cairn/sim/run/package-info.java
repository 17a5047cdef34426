/// Entry points of the simulator: [dev.cairn.sim.run.Simulation] runs one seed, and
/// [dev.cairn.sim.run.Swarm] runs many in parallel.
@NullMarked
package dev.cairn.sim.run;

import org.jspecify.annotations.NullMarked;
