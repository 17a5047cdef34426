/// The leader's replication progress: a [dev.cairn.raft.progress.ProgressTable] of one
/// [dev.cairn.raft.progress.PeerProgress] per peer, each in a [dev.cairn.raft.progress.Progress]
/// state. This package sends no messages.
@NullMarked
package dev.cairn.raft.progress;

import org.jspecify.annotations.NullMarked;
