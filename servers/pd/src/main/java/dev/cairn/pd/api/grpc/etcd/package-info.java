/// etcd's gRPC services on PD's client port. They pass calls to the leader's
/// [dev.cairn.pd.etcd.EtcdStore] and map errors to etcd's status codes.
/// [dev.cairn.pd.grpc.etcd.EtcdServices] lists them; [dev.cairn.pd.grpc.etcd.LeaderGuard] rejects
/// calls when this member is not the leader.
@NullMarked
package dev.cairn.pd.grpc.etcd;

import org.jspecify.annotations.NullMarked;
