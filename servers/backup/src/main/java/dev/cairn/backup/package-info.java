/// Full backup, log backup and restore. See docs/internals/backup.md.
///
/// `storage` and `format` define what is written, and `br` has the files of TiKV's BR. `scan`,
/// `full` and `log` run in a store. `restore` computes the state at a point in time from the files,
/// `schedule` has the catalog and the retention of scheduled backups, and `cluster` drives a
/// cluster for a command or a schedule.
@NullMarked
package dev.cairn.backup;

import org.jspecify.annotations.NullMarked;
