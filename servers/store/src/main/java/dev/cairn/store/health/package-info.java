/// Detects slow and hung disks and decides whether other stores should lead instead.
///
/// 1. Every 100 ms [dev.cairn.store.health.StoreHealth] samples the Raft log disk and the data
///    disk: a periodic probe, and the age of blocked calls.
/// 2. `SlowScore` turns the samples into a [dev.cairn.store.health.DiskState].
/// 3. Stores exchange their latencies, which [dev.cairn.store.health.RemoteStoreTracker] keeps.
/// 4. A degraded store evicts the leader of each Region that has a quorum on much faster stores.
///
/// Only the probe threads touch a disk. See docs/operate/slow-disks.md.
@NullMarked
package dev.cairn.store.health;

import org.jspecify.annotations.NullMarked;
