/// The Region layer of a store, as raftstore is in TiKV. [dev.cairn.store.Store] is the entry
/// point, and `fsm` dispatches a peer's messages and committed entries to the operations.
///
/// Each operation has a package that holds it from proposal through apply to result: `write`,
/// `read`, `split`, `merge`, `confchange`, `transfer`, `snapshot`, `lifecycle` and `recovery`. They
/// share `peer` (the state of one peer), `message` (its mailbox), `command` (the Raft log format)
/// and `region` (the engine's format). Background work is in `heartbeat`, `health`, `liveness` and
/// `maintenance`.
///
/// A new operation gets a package with a `...Handler` for the poller and, if it has a log entry, an
/// `...Applier` for the apply worker; both are registered in `fsm`.
///
/// Invariants:
///
/// - A write is acknowledged only after the leader has applied it.
/// - A leader gives up its lease before its leadership.
/// - Reads of data are invalidated before the data is deleted or replaced.
/// - A change of a Region's state is durable before its peers act on it.
@NullMarked
package dev.cairn.store;

import org.jspecify.annotations.NullMarked;
