package dev.cairn.sim.runtime;

/// A file or a directory.
sealed interface SimInode permits SimFile, SimDirectory {}
