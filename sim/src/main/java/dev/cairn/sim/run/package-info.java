/// Runs of the simulator: one seed ([dev.cairn.sim.run.Simulation]), and many of them at once
/// ([dev.cairn.sim.run.Swarm]).
@NullMarked
package dev.cairn.sim.run;

import org.jspecify.annotations.NullMarked;
