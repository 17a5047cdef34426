/// Unsafe recovery, which restores service to Regions that have permanently lost their quorum. It
/// can lose committed writes, and loses all data in a range with no surviving replica.
///
/// [dev.cairn.pd.unsaferecovery.UnsafeRecoveryPlan] decides what to do, and
/// [dev.cairn.pd.unsaferecovery.UnsafeRecoveryController] carries it out.
@NullMarked
package dev.cairn.pd.unsaferecovery;

import org.jspecify.annotations.NullMarked;
