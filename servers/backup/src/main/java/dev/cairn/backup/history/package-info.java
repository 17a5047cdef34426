/// Keeps copies of a cluster from mixing their backups. Start at
/// [dev.cairn.backup.history.StoreClaims]; see docs/internals/backup-histories.md.
@NullMarked
package dev.cairn.backup.history;

import org.jspecify.annotations.NullMarked;
