/// This module's assertions: [dev.cairn.raft.invariant.Invariant]. It has its own because `raft`
/// depends only on java.base.
@NullMarked
package dev.cairn.raft.invariant;

import org.jspecify.annotations.NullMarked;
