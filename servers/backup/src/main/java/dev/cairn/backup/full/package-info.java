/// Full backup without gRPC: [dev.cairn.backup.full.FullBackupWorker] writes the Regions that a
/// store leads, in Cairn's format (`SegmentWriter`) or in BR's (`SstExporter`, and the other
/// classes named `Sst...`). The remaining public classes track and check what a storage location
/// holds.
@NullMarked
package dev.cairn.backup.full;

import org.jspecify.annotations.NullMarked;
