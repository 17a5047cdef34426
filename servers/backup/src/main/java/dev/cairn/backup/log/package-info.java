/// Log backup in a store. See docs/internals/backup.md.
///
/// [dev.cairn.backup.log.LogBackupWorker] follows the task in PD. While it runs:
///
/// 1. Each Region that the store leads gets a [dev.cairn.backup.log.Subscription], which buffers
///    applied changes. Its initial scan copies what earlier leaders may not have flushed.
/// 2. A flush computes each Region's resolved ts, takes the buffers, and writes data files and then
///    a manifest.
/// 3. Only then are the resolved timestamps reported to PD as checkpoints.
@NullMarked
package dev.cairn.backup.log;

import org.jspecify.annotations.NullMarked;
