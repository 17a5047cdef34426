/// Computes the state at a point in time from the files of a backup, and truncates a log backup.
///
/// [dev.cairn.backup.restore.RestoreSource] is the entry point, and
/// [dev.cairn.backup.restore.FoldRules] decides which records count. All calls block.
@NullMarked
package dev.cairn.backup.restore;

import org.jspecify.annotations.NullMarked;
