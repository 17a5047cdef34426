/// The store's side of unsafe recovery, which restores Regions that have lost their quorum for good
/// and may lose committed writes. See docs/internals/lost-quorum.md.
///
/// 1. The store reports its peers to PD, and PD answers with a plan.
/// 2. [dev.cairn.store.recovery.UnsafeRecoveryExecutor] drops all messages from the failed stores,
///    and creates empty Regions for ranges without a surviving replica.
/// 3. The chosen survivor of each Region becomes a [dev.cairn.store.recovery.ForceLeader] and
///    demotes the failed voters.
@NullMarked
package dev.cairn.store.recovery;

import org.jspecify.annotations.NullMarked;
