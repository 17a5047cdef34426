/// The timestamp oracle (TSO). [dev.cairn.pd.tso.TsoAllocator] allocates strictly increasing
/// timestamps.
@NullMarked
package dev.cairn.pd.tso;

import org.jspecify.annotations.NullMarked;
