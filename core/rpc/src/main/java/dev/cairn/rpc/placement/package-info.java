/// The PD client: leader discovery, and calls that retry until their deadline while PD is
/// unavailable or changing leaders. Start with [dev.cairn.rpc.placement.PdClient].
///
/// One loop owns all state and completes the futures, so their callbacks must not block.
@NullMarked
package dev.cairn.rpc.placement;

import org.jspecify.annotations.NullMarked;
