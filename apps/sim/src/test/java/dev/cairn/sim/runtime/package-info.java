/// Tests of [dev.cairn.sim.runtime].
@NullMarked
package dev.cairn.sim.runtime;

import org.jspecify.annotations.NullMarked;
