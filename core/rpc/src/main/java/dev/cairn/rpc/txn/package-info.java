/// The protocol that decides the transaction behind a lock, shared by the client and by PD's GC.
/// Start with [TxnStatusResolver]. Callers supply the RPCs and the time, so it also runs in the
/// simulator.
@NullMarked
package dev.cairn.rpc.txn;

import org.jspecify.annotations.NullMarked;
