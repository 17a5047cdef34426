/// Rebuilds lost or lagging metadata from the stores and, optionally, from a saved file. Start at
/// [dev.cairn.pd.metadata.recovery.ClusterRecovery]; docs/internals/pd-recovery.md gives the
/// reasons.
@NullMarked
package dev.cairn.pd.metadata.recovery;

import org.jspecify.annotations.NullMarked;
