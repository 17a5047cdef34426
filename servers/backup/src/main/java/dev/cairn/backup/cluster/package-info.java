/// The side of backup and restore that drives PD and the stores over gRPC. It runs in the commands,
/// and for a schedule in a store ([dev.cairn.backup.cluster.ScheduleRunner]).
@NullMarked
package dev.cairn.backup.cluster;

import org.jspecify.annotations.NullMarked;
