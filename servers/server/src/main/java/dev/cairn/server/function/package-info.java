/// Connects the module `functions` to a store: its threads, its metrics and the definitions in PD.
@NullMarked
package dev.cairn.server.function;

import org.jspecify.annotations.NullMarked;
