/// The Raft log store: one append-only stream for the logs of all groups.
/// [dev.cairn.engine.raftlog.RaftLog] is the interface, and `segment` implements it on files.
@NullMarked
package dev.cairn.engine.raftlog;

import org.jspecify.annotations.NullMarked;
