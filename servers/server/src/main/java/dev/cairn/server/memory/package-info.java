/// The memory budget of a store: [dev.cairn.server.memory.MemoryPlan].
@NullMarked
package dev.cairn.server.memory;

import org.jspecify.annotations.NullMarked;
