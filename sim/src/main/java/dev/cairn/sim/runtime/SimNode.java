package dev.cairn.sim.runtime;

/// A file or a directory.
sealed interface SimNode permits SimFile, SimDirectory {}
