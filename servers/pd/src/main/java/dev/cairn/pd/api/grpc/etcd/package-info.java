/// etcd's gRPC services on PD's client port. They pass calls to the leader's
/// [dev.cairn.pd.service.etcd.EtcdStore] and map errors to etcd's status codes.
/// [dev.cairn.pd.api.grpc.etcd.EtcdServices] lists them; [dev.cairn.pd.api.grpc.etcd.LeaderGuard]
/// rejects calls when this member is not the leader.
@NullMarked
package dev.cairn.pd.api.grpc.etcd;

import org.jspecify.annotations.NullMarked;
