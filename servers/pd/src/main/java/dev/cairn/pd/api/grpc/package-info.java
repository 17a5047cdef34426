/// The `pdpb.PD` gRPC service and PD's ports, starting with [dev.cairn.pd.api.grpc.ClientPort].
/// Handlers decode a request, check its header, call the leader's components and encode the
/// response. etcd's services are in the `etcd` subpackage.
@NullMarked
package dev.cairn.pd.api.grpc;

import org.jspecify.annotations.NullMarked;
