/// The log backup task and the backup schedule, which the stores carry out. `LogBackupTasks` keeps
/// the task with its checkpoint and GC barrier. `BackupSchedules` keeps the schedule and grants its
/// runs to the stores.
@NullMarked
package dev.cairn.pd.feature.backup;

import org.jspecify.annotations.NullMarked;
