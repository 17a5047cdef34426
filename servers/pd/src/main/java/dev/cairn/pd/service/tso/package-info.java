/// The timestamp oracle (TSO). [dev.cairn.pd.service.tso.TsoAllocator] allocates strictly
/// increasing timestamps. [dev.cairn.pd.service.tso.ClockVotes] finds the wall time that the stores
/// share.
@NullMarked
package dev.cairn.pd.service.tso;

import org.jspecify.annotations.NullMarked;
