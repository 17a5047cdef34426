/// Tests of [dev.cairn.sim.check].
@NullMarked
package dev.cairn.sim.check;

import org.jspecify.annotations.NullMarked;
