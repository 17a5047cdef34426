package dev.cairn.backup.full;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.Lock;
import java.util.Map;

/// The result of backing up the part of a requested range that lies in one Region.
public sealed interface RangeOutcome {
  /// The files are durable.
  record Done(Segment segment) implements RangeOutcome {}

  /// The Region has changed or cannot be read now; retry on its leader.
  record Unavailable(KeyRange range, RegionError error) implements RangeOutcome {}

  /// Transactions may still commit at or before the backup ts; resolve them and retry.
  ///
  /// @param locks one lock of each of them, up to a limit
  record Locked(KeyRange range, Map<Key, Lock> locks) implements RangeOutcome {}

  /// A failure that a retry will not fix. It ends the job.
  record Failed(String message) implements RangeOutcome {}
}
