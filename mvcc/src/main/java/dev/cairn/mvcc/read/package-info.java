/// MVCC reads. [dev.cairn.mvcc.read.Versions] reads a key's versions, [dev.cairn.mvcc.read.ReadAt]
/// decides which locks block a read, and [dev.cairn.mvcc.read.PointRead] and
/// [dev.cairn.mvcc.read.RangeRead] combine the two.
///
/// [dev.cairn.mvcc.read.NewestRecords], loaded by [dev.cairn.mvcc.read.EarlierRecords], avoids the
/// seek for a key's latest version. [dev.cairn.mvcc.read.LockedKeys] avoids lock lookups for
/// unlocked keys.
///
/// Order matters. A read updates max_ts ([dev.cairn.mvcc.read.MemoryLocks]), checks the in-memory
/// locks, then the engine's lock, and only then the versions. Anything that commits meanwhile gets
/// a commit ts above the read ts.
@NullMarked
package dev.cairn.mvcc.read;

import org.jspecify.annotations.NullMarked;
