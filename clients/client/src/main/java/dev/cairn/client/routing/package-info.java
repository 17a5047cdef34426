/// Routes requests to Regions: the Region cache, the choice of a peer, and the handling of Region
/// errors. Start with [Router]. Nothing here blocks or does I/O, so the raw client, transactions,
/// the benchmarks and the simulator share it.
///
/// A key has three forms; see [KeyCodec].
///
/// Part of the cluster access layer (see [dev.cairn.client.internal]), and not a public API.
@NullMarked
package dev.cairn.client.routing;

import org.jspecify.annotations.NullMarked;
