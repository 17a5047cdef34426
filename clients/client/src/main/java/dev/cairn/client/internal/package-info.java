/// The cluster access layer: connections to PD and the stores, with Region routing and retries. It
/// consists of this package, `client.routing` and `client.txn`, and `CairnClient` is built on it.
/// Use it only for what `CairnClient` hides: Regions, stored keys, protobuf messages and single
/// servers. Administration, such as write fences, belongs to the modules that use it.
///
/// Its entry point is [ClusterConnection]. Open one, or take that of a `CairnClient`. Everything
/// else comes from it or is built on it:
///
/// | to call | use | retries |
/// |---|---|---|
/// | PD's leader | [ClusterConnection#pd] | yes |
/// | a Region's leader, with any RPC | `raw.RawSender`, run by `raw.RawExecutor` | yes |
/// | the transaction protocol | the classes of `client.txn` on a [RemoteTxnCluster] | yes |
/// | one store | [ClusterConnection#transport] by id, [ClusterConnection#call] by address | no |
///
/// Not a public API: these types are public only for other Cairn modules and may change in any
/// release. They use real threads and time, so code that runs in a server must not use them.
@NullMarked
package dev.cairn.client.internal;

import org.jspecify.annotations.NullMarked;
