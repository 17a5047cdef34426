/// gRPC connections to a cluster, with Region routing, a raw client and the transport for
/// transactions. Start with [dev.cairn.client.internal.ClusterConnection].
///
/// Not a public API: these types are public only for other Cairn modules and may change in any
/// release.
@NullMarked
package dev.cairn.client.internal;

import org.jspecify.annotations.NullMarked;
