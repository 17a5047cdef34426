/// The timestamp oracle (TSO). [dev.cairn.pd.service.tso.TsoAllocator] allocates strictly
/// increasing timestamps.
@NullMarked
package dev.cairn.pd.service.tso;

import org.jspecify.annotations.NullMarked;
