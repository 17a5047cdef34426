/// Leader transfer. See docs/internals/leader-transfer.md.
///
/// PD, a shutdown, [dev.cairn.store.transfer.LeaderEvictor] or
/// [dev.cairn.store.transfer.PdLossEvictor] requests it. [dev.cairn.store.transfer.LeaderTransfer]
/// picks the target and gives up the lease. Raft then asks the target for its applied index and
/// tells it to campaign. No step waits for the leader's disk.
@NullMarked
package dev.cairn.store.transfer;

import org.jspecify.annotations.NullMarked;
