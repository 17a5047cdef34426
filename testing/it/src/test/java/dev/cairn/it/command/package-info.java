/// The `cairn` command as a process: startup errors, the playground, drills and the simulator.
@NullMarked
package dev.cairn.it.command;

import org.jspecify.annotations.NullMarked;
