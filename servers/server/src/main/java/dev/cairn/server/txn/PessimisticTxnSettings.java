package dev.cairn.server.txn;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.Default;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.server.memory.MemoryPlan;

/// The `[pessimistic-txn]` section: how pessimistic locks are stored.
///
/// @param pipelined Whether a lock written through Raft is reported as acquired before it is
///   committed. Like an in-memory lock, it can be lost.
/// @param inMemory Whether the leader keeps locks in memory, within the limits, instead of writing
///   them through Raft. A transaction whose locks are lost with the leader may have to retry.
/// @param inMemoryPeerSizeLimit Memory for the in-memory locks of one Region.
/// @param inMemoryInstanceSizeLimit Memory for all in-memory locks of the store. Capped at a
///   sixteenth of the heap.
public record PessimisticTxnSettings(
    @Default("true") boolean pipelined,
    @Default("true") boolean inMemory,
    @Default("512KiB") ByteSize inMemoryPeerSizeLimit,
    @Default("100MiB") ByteSize inMemoryInstanceSizeLimit) {
  /// These settings for a store with the given memory.
  public PessimisticLockTable.Limits limits(MemoryPlan memory) {
    return new PessimisticLockTable.Limits(
        inMemory ? inMemoryPeerSizeLimit.bytes() : 0,
        Math.min(inMemoryInstanceSizeLimit.bytes(), memory.locks()),
        pipelined);
  }
}
