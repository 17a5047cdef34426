/// Transactions with snapshot isolation over TiKV's protocol. Start with
/// [dev.cairn.client.txn.TxnClient], which begins a [dev.cairn.client.txn.Transaction].
///
/// | topic | class |
/// |---|---|
/// | 2PC, async commit and 1PC | `Committer` |
/// | lock resolution | `LockResolver` |
/// | routing, retries and the Region cache | `RegionRequestSender`, `RegionLocationCache` |
///
/// All cluster access goes through [dev.cairn.client.txn.TxnCluster], so the same code runs over
/// gRPC and in the simulator. Calls block; use one thread per concurrent transaction.
///
/// Keys are client keys. Region boundaries are memcomparable keys, and variables that hold one are
/// named `stored`, as in the `mvcc` module.
@NullMarked
package dev.cairn.client.txn;

import org.jspecify.annotations.NullMarked;
