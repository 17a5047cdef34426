/// Reclaims disk space: Raft log compaction, engine flushes and compactions, and range destruction.
@NullMarked
package dev.cairn.store.maintenance;

import org.jspecify.annotations.NullMarked;
