/// The Raft consensus algorithm as a pure state machine. It depends only on java.base, and has no
/// threads, clock, I/O, randomness, logging or protobuf.
///
/// Start at [dev.cairn.raft.RaftNode], whose comment is the contract. It dispatches
/// [dev.cairn.raft.Message]s to one class per concern: elections, leader replication, follower
/// replication, proposals and conf changes, read index, and leader transfer. They share one state
/// object. Package dependencies go one way:
///
/// ```
/// raft -> role -> progress, read -> log -> membership -> quorum
/// ```
///
/// To add a message, add a record in `Message`, a case in `RaftNode.dispatch` and a method in its
/// handler.
///
/// Sources: the Raft paper (Ongaro and Ousterhout, extended version), Ongaro's thesis ("Consensus:
/// bridging theory and practice"), and the documented behaviour of etcd-io/raft and tikv/raft-rs.
@NullMarked
package dev.cairn.raft;

import org.jspecify.annotations.NullMarked;
