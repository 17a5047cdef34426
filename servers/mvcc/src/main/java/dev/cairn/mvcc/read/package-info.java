/// MVCC reads. [dev.cairn.mvcc.read.MvccReader] reads a key's versions,
/// [dev.cairn.mvcc.read.MvccReadOptions] decides which locks block a read, and
/// [dev.cairn.mvcc.read.PointGetter] and [dev.cairn.mvcc.read.MvccScanner] combine the two.
///
/// [dev.cairn.mvcc.read.LatestWriteCache], loaded by [dev.cairn.mvcc.read.LatestWriteCacheLoader],
/// avoids the seek for a key's latest version. [dev.cairn.mvcc.read.LockedKeyFilter] avoids lock
/// lookups for unlocked keys.
///
/// Order matters. A read updates max_ts ([dev.cairn.mvcc.read.ConcurrencyManager]), checks the
/// in-memory locks, then the engine's lock, and only then the versions. Anything that commits
/// meanwhile gets a commit ts above the read ts.
@NullMarked
package dev.cairn.mvcc.read;

import org.jspecify.annotations.NullMarked;
