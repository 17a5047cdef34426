/// Interfaces to a process's environment: time ([dev.cairn.base.env.Clock]), randomness
/// ([dev.cairn.base.env.RandomSource]), files ([dev.cairn.base.env.Disk]) and threads
/// ([dev.cairn.base.env.Loops]), bundled as [dev.cairn.base.env.Env].
/// [dev.cairn.base.env.SystemEnv] is the production implementation; the simulator has its own.
/// Other production code must not use the system's clock, random source, files or threads directly,
/// so that simulation is deterministic.
@NullMarked
package dev.cairn.base.env;

import org.jspecify.annotations.NullMarked;
