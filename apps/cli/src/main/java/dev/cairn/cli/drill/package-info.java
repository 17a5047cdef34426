/// The `cairn drill` command. The drills are in `dev.cairn.tools.drill`.
@NullMarked
package dev.cairn.cli.drill;

import org.jspecify.annotations.NullMarked;
