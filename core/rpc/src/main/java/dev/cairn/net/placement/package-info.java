/// The PD client: leader discovery, and calls that retry until their deadline while PD is
/// unavailable or changing leaders. Start with [dev.cairn.net.placement.PdClient].
///
/// One loop owns all state and completes the futures, so their callbacks must not block.
@NullMarked
package dev.cairn.net.placement;

import org.jspecify.annotations.NullMarked;
