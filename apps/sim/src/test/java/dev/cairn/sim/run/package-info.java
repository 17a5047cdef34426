/// Tests of [dev.cairn.sim.run].
@NullMarked
package dev.cairn.sim.run;

import org.jspecify.annotations.NullMarked;
