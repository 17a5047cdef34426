package dev.cairn.backup.full;

import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.Lock;
import java.util.List;
import java.util.Map;

/// The result of backing up the part of a requested range that lies in one Region.
public sealed interface RangeOutcome {
  /// The files are durable.
  record Done(Segment segment) implements RangeOutcome {}

  /// The same for BR: the files of adjacent ranges that make up the part.
  record Exported(List<SstRange> ranges) implements RangeOutcome {}

  /// The Region has changed or cannot be read now; retry on its leader.
  record Unavailable(KeyRange range, RegionError error) implements RangeOutcome {}

  /// Transactions may still commit at or before the backup ts; resolve them and retry.
  ///
  /// @param locks up to a limit; for Cairn's own format, one of each transaction
  record Locked(KeyRange range, Map<Key, Lock> locks) implements RangeOutcome {}

  /// A failure that ends the job.
  ///
  /// @param isTransient whether a later job may succeed without anyone's action
  record Failed(String message, boolean isTransient) implements RangeOutcome {
    public Failed(String message) {
      this(message, false);
    }
  }
}
