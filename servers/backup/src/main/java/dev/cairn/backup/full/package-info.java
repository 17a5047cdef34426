/// Full backup without gRPC: [dev.cairn.backup.full.FullBackupWorker] writes the Regions that a
/// store leads, and the other public classes track and check what a storage location holds.
@NullMarked
package dev.cairn.backup.full;

import org.jspecify.annotations.NullMarked;
