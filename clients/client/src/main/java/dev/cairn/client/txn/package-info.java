/// The transaction protocol, with protobuf types. It is part of the cluster access layer (see
/// [dev.cairn.client.internal]) and not a public API: applications use
/// [dev.cairn.client.CairnClient]. Start reading at [dev.cairn.client.txn.TxnClient].
///
/// | topic | class |
/// |---|---|
/// | the steps of a commit | `Committer`, `Prewriter` |
/// | 1PC, async commit and 2PC | `CommitProtocol`, `ProtocolSelector` |
/// | a commit's outcome | `CommitTracker` |
/// | locks after repeated conflicts | `LockEscalation`, `EarlyLocks` |
/// | lock resolution | `LockResolver` |
/// | sending and retrying one request | `RegionRequestSender` |
/// | grouping keys by Region | `RegionGroups` |
///
/// All cluster access goes through [dev.cairn.client.txn.TxnCluster], so the same code runs over
/// gRPC and in the simulator. Calls block; use one thread per concurrent transaction.
///
/// Keys are wire keys. Region boundaries are memcomparable keys, and variables that hold one are
/// named `stored`, as in the `mvcc` module.
@NullMarked
package dev.cairn.client.txn;

import org.jspecify.annotations.NullMarked;
