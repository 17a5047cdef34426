/// Unsafe recovery, which restores service to Regions that have permanently lost their quorum. It
/// can lose committed writes, and loses all data in a range with no surviving replica.
///
/// [dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryPlan] decides what to do, and
/// [dev.cairn.pd.schedule.unsaferecovery.UnsafeRecoveryController] carries it out.
@NullMarked
package dev.cairn.pd.schedule.unsaferecovery;

import org.jspecify.annotations.NullMarked;
