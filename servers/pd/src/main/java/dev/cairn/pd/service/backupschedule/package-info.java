/// The cluster's backup schedule. [BackupSchedules] keeps it and grants its runs to the stores,
/// [ScheduleStatus] judges it, and [RetentionClock] says which timestamps are past the retention.
@NullMarked
package dev.cairn.pd.service.backupschedule;

import org.jspecify.annotations.NullMarked;
