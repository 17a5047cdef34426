package dev.cairn.backup.format;

import java.util.List;

/// The records of one log entry, or a part of a snapshot.
///
/// @param position that of the first record; see [Position#plus]
/// @param stamp a timestamp that PD allocated after the records were committed in Raft. It dates
///   raw records and range deletions, which have no commit ts.
public record RecordBatch(Position position, long stamp, List<BackupRecord> records) {}
