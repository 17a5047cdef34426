/// The parts of scheduled backups that need no cluster: the settings ([BackupSchedule]), the record
/// of what a schedule has put in its storage ([ScheduleCatalog]), what may be deleted
/// ([Retention]), and what a restore reads ([RestoreChoice]). `backup.cluster.ScheduleRunner` runs
/// the schedule.
@NullMarked
package dev.cairn.backup.schedule;

import org.jspecify.annotations.NullMarked;
