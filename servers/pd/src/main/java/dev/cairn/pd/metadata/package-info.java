/// PD's own state: an ordered map that its members replicate through Raft, its format level, and
/// its recovery after a loss.
@NullMarked
package dev.cairn.pd.metadata;

import org.jspecify.annotations.NullMarked;
