/// An implementation of etcd's revisioned key-value store, with leases and watches. Transactional
/// clients and TiDB use PD's client port as an etcd server. The store holds only their data, not
/// PD's own metadata.
///
/// Start with [dev.cairn.pd.service.etcd.EtcdStore], which accepts requests and runs everything
/// here on one thread. A request passes three deterministic stages: [EtcdRequestValidator]
/// validates it, [PreconditionChecker] checks it against the current state, and [EtcdWriteTxn]
/// executes it and cannot fail. A new request type needs a method in each.
///
/// etcd's protobuf messages are used throughout, as separate types would only repeat their fields.
@NullMarked
package dev.cairn.pd.service.etcd;

import org.jspecify.annotations.NullMarked;
