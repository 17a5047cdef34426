/// Computes the state at a point in time from the files of a backup, and truncates a log backup.
///
/// [dev.cairn.backup.restore.RestoreSource] is the entry point, and
/// [dev.cairn.backup.restore.FoldRules] decides which records count.
/// [dev.cairn.backup.restore.BrSource] reads the raw and transactional backups of TiKV's tool BR.
/// All calls block.
@NullMarked
package dev.cairn.backup.restore;

import org.jspecify.annotations.NullMarked;
