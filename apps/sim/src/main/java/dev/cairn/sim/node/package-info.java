/// Simulated stores and PD members. They run the production code with a replaced environment:
/// messages go through [dev.cairn.sim.runtime.SimNetwork], engines are in memory and lose unflushed
/// data in a crash, and PD is called without gRPC.
///
/// Mutants ([dev.cairn.sim.node.Mutant]) are implemented here as wrappers, never in the production
/// code.
@NullMarked
package dev.cairn.sim.node;

import org.jspecify.annotations.NullMarked;
