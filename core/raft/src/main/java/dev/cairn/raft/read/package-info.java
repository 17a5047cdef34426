/// Pending read index requests (thesis 6.4). On the leader they wait for a heartbeat round that
/// confirms leadership; on a follower, for the leader's response. Both queues are bounded, and drop
/// requests that do not fit.
@NullMarked
package dev.cairn.raft.read;

import org.jspecify.annotations.NullMarked;
