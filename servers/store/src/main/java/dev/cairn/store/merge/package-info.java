/// Region merges, in which a source Region becomes part of an adjacent target. See
/// docs/internals/merges.md.
///
/// 1. The source's leader proposes PrepareMerge ([dev.cairn.store.merge.MergeSource]). Once that is
///    applied, the source serves nothing.
/// 2. The target's leader proposes CommitMerge, which carries the tail of the source's log
///    ([dev.cairn.store.merge.MergeTarget]).
/// 3. On each store, the target's apply waits until the local source has applied that tail and
///    stopped. [dev.cairn.store.merge.MergeApplier] then extends the target's range.
/// 4. If the target's epoch changes first, the source's leader proposes RollbackMerge.
///
/// [dev.cairn.store.merge.MergeHandler] handles the messages between these steps.
@NullMarked
package dev.cairn.store.merge;

import org.jspecify.annotations.NullMarked;
