/// Full backup, log backup and restore. See docs/internals/backup.md.
///
/// `storage` and `format` define what is written. `scan`, `full` and `log` run in a store.
/// `restore` computes the state at a point in time from the files, and `cluster` drives a cluster
/// from the command line.
@NullMarked
package dev.cairn.backup;

import org.jspecify.annotations.NullMarked;
