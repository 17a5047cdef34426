/// The trace of a run: one line per event, and a hash that is equal for two runs of the same seed.
@NullMarked
package dev.cairn.sim.trace;

import org.jspecify.annotations.NullMarked;
