/// Fault injection. [dev.cairn.sim.fault.FaultPlan] derives from the seed a subset of fault kinds
/// and their rates (swarm testing: Groce et al., ISSTA 2012). [dev.cairn.sim.fault.Nemesis] injects
/// them, and heals them at the end of the run.
@NullMarked
package dev.cairn.sim.fault;

import org.jspecify.annotations.NullMarked;
