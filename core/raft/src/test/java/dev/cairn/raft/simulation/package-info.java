/// A seeded, single-threaded simulation of small [dev.cairn.raft.RaftNode] clusters.
/// `SimulatedGroup` chooses each step, `SimPeer` plays the application, and `SafetyChecker` checks
/// after every step. `RaftSimulation` is the test.
@NullMarked
package dev.cairn.raft.simulation;

import org.jspecify.annotations.NullMarked;
