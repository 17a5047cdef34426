/// Local storage: the key-value engine interface, [dev.cairn.engine.Engine], and the Raft log
/// interface, [dev.cairn.engine.raftlog.RaftLog].
///
/// An engine has no write-ahead log unless it is opened with one. A store relies on its Raft log
/// instead, and a write is durable in the engine only once its memtable is flushed. `rocks` is the
/// production engine and `memory` is for tests and simulation; both pass one contract suite.
@NullMarked
package dev.cairn.engine;

import org.jspecify.annotations.NullMarked;
