/// Transactions over Regions: Percolator with TiKV's extensions. [dev.cairn.mvcc.TxnScheduler] is
/// the entry point for writes; reads use the `read` package directly.
///
/// A write acquires its latches ([dev.cairn.mvcc.concurrency.Latches]), gets a view of the Region
/// and runs its command (`command`). Its changes go through the Raft log; once they are applied,
/// the latches are released and the client gets the response. All state that must survive a crash
/// or leader change is in the engine (`record`).
@NullMarked
package dev.cairn.mvcc;

import org.jspecify.annotations.NullMarked;
