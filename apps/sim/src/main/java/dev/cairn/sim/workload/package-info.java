/// Client workloads and the histories they record. [dev.cairn.sim.workload.SimRawClient] finds
/// Regions and leaders as real clients do; each workload issues operations that one of the checkers
/// can verify.
@NullMarked
package dev.cairn.sim.workload;

import org.jspecify.annotations.NullMarked;
