/// Connects the operations to the Raft runtime; it holds dispatch and wiring, and no protocol.
/// [dev.cairn.store.fsm.RaftMessageRouter] routes messages from other stores,
/// [dev.cairn.store.fsm.RegionPeer] a peer's mailbox, and [dev.cairn.store.fsm.EntryDispatcher] its
/// committed entries.
@NullMarked
package dev.cairn.store.fsm;

import org.jspecify.annotations.NullMarked;
