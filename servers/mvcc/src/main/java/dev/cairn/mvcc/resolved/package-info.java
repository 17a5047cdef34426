/// The resolved ts. [dev.cairn.mvcc.resolved.ResolvedTsRound] is the rule that stale reads, log
/// backup and change feeds share. [dev.cairn.mvcc.resolved.ResolvedTsAdvancer] applies it to all
/// Regions that a store leads.
@NullMarked
package dev.cairn.mvcc.resolved;

import org.jspecify.annotations.NullMarked;
