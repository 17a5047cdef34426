/// Region splits. See docs/internals/splits.md.
///
/// 1. A client, PD, the size check ([dev.cairn.store.split.SplitChecker]) or the read load
///    ([dev.cairn.store.split.LoadSplitter]) requests a split.
/// 2. The leader ([dev.cairn.store.split.SplitHandler]) gets new ids from PD and proposes a
///    [dev.cairn.store.split.SplitCommand].
/// 3. [dev.cairn.store.split.SplitApplier] writes all resulting Regions in one batch and pauses
///    apply until their Raft logs are started.
/// 4. The handler publishes the smaller range, [dev.cairn.store.split.SplitPeerCreator] opens the
///    new peers, and apply resumes.
///
/// After a crash, [dev.cairn.store.split.SplitReplay] repeats the splits that were not flushed.
@NullMarked
package dev.cairn.store.split;

import org.jspecify.annotations.NullMarked;
