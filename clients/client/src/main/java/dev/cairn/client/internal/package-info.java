/// The cluster access layer: connections to PD and the stores, with Region routing and retries.
/// `CairnClient` is built on it. So are backup, restore, the commands and the tools, which need
/// what `CairnClient` hides: Regions, stored keys, protobuf messages and administrative RPCs.
///
/// Open a [ClusterConnection], then choose by destination:
///
/// | to call | use | retries |
/// |---|---|---|
/// | PD's leader | [ClusterConnection#pd] | yes |
/// | a Region's leader, with any RPC | `raw.RawSender`, run by `raw.RawExecutor` | yes |
/// | raw operations of API V1 | `raw.RawKvClient` | yes |
/// | transactions | a `TxnClient` on [RemoteTxnCluster] | yes |
/// | one store | [ClusterConnection#transport] by id, [ClusterConnection#call] by address | no |
///
/// Not a public API: these types are public only for other Cairn modules and may change in any
/// release. They use real threads and time, so code that runs in a server must not use them.
@NullMarked
package dev.cairn.client.internal;

import org.jspecify.annotations.NullMarked;
