/// Connects the module `backup` to a store: full backup, log backup, the schedule and restore.
/// Start with [dev.cairn.server.feature.backup.BackupExtension].
@NullMarked
package dev.cairn.server.feature.backup;

import org.jspecify.annotations.NullMarked;
