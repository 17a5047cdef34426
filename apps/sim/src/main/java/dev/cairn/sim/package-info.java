/// The deterministic simulator: runs whole clusters in one thread from one seed, injects faults and
/// checks what clients observed.
///
/// Each package uses only those before it: `runtime` (time, machines, network), `history`, `trace`,
/// `check` (history checkers), `node` (the processes of a cluster), `fault`, `workload`, `run`.
@NullMarked
package dev.cairn.sim;

import org.jspecify.annotations.NullMarked;
