/// Creates and destroys peers.
///
/// A peer is loaded at startup ([dev.cairn.store.lifecycle.PeerLoader]), created without data by a
/// Raft message ([dev.cairn.store.lifecycle.AbsentPeerHandler]), or created with data by a split.
///
/// [dev.cairn.store.lifecycle.StalePeerChecker] detects a stale peer. The peer stops, waits for
/// apply ([dev.cairn.store.lifecycle.LifecycleHandler]), writes a durable tombstone, deletes its
/// data ([dev.cairn.store.lifecycle.PeerDestroyer]) and finally its Raft log.
///
/// [dev.cairn.store.lifecycle.PendingPeerCreations] serializes these steps for each Region.
@NullMarked
package dev.cairn.store.lifecycle;

import org.jspecify.annotations.NullMarked;
