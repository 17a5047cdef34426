/// The leader's lock check for replica reads: [dev.cairn.mvcc.replica.ReplicaReadLockChecker].
@NullMarked
package dev.cairn.mvcc.replica;

import org.jspecify.annotations.NullMarked;
