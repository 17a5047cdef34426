/// The read path. No read goes through the Raft log.
///
/// - Lease read: [dev.cairn.store.read.LocalReader] grants it on the request thread, from the read
///   delegate, while [dev.cairn.store.read.LeaseKeeper] keeps the leader's lease renewed.
/// - Read index: without a lease, and on followers, [dev.cairn.store.read.ReadQueue] confirms the
///   commit index with a quorum and waits until it is applied.
/// - Stale read: any replica serves timestamps up to its safe ts, which
///   [dev.cairn.store.read.ReplicaReads] advances from the leader's resolved ts.
@NullMarked
package dev.cairn.store.read;

import org.jspecify.annotations.NullMarked;
