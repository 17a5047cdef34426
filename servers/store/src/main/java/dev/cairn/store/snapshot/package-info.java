/// Raft snapshots, which bring a new or lagging peer up to date.
///
/// 1. The leader's store writes the Region to SST files
///    ([dev.cairn.store.snapshot.SnapshotBuilder]) and sends them
///    ([dev.cairn.store.snapshot.SnapshotManager]).
/// 2. The receiving peer claims the range ([dev.cairn.store.snapshot.SnapshotHandler]). Peers of
///    Regions that were merged into it stop ([dev.cairn.store.snapshot.SnapshotOverlapResolver]).
/// 3. [dev.cairn.store.snapshot.SnapshotInstaller] replaces the data durably; then the Raft log is
///    reset.
@NullMarked
package dev.cairn.store.snapshot;

import org.jspecify.annotations.NullMarked;
