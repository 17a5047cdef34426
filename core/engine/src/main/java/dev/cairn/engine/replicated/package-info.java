/// The interface between request handling (raw and transactional) and Region replication: reads and
/// writes addressed to one Region, and their errors. Start at
/// [dev.cairn.engine.replicated.ReplicatedKv], which `store` implements.
@NullMarked
package dev.cairn.engine.replicated;

import org.jspecify.annotations.NullMarked;
