/// Rebuilds lost or lagging metadata from the stores and, optionally, from a saved file. Start at
/// [dev.cairn.pd.recovery.ClusterRecovery]; docs/design/pd-recovery.md gives the reasons.
@NullMarked
package dev.cairn.pd.recovery;

import org.jspecify.annotations.NullMarked;
