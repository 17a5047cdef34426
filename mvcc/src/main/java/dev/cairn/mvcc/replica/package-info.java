/// The leader's lock check for replica reads: [dev.cairn.mvcc.replica.CommitGuard].
@NullMarked
package dev.cairn.mvcc.replica;

import org.jspecify.annotations.NullMarked;
