/// A deterministic in-memory engine for tests and simulation, with the semantics of the RocksDB
/// engine and simulated crashes.
///
/// Each column family is an immutable [dev.cairn.engine.memory.Tree], so a snapshot is a reference.
/// Start at [dev.cairn.engine.memory.MemoryEngine].
@NullMarked
package dev.cairn.engine.memory;

import org.jspecify.annotations.NullMarked;
