/// One peer of one Raft group. [dev.cairn.multiraft.group.Group] wraps the Raft node, whose outputs
/// become work for the log writer, the transport and the apply worker. The application implements
/// [dev.cairn.multiraft.group.RaftStateMachine].
@NullMarked
package dev.cairn.multiraft.group;

import org.jspecify.annotations.NullMarked;
