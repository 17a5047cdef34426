/// Runs many Raft groups on few threads, for any state machine. It does not interpret keys.
///
/// - `poll` schedules groups: mailboxes, pollers and ticks.
/// - `group` is one peer of one group: the Raft node, its log and the state machine's callbacks.
/// - `persist` writes the log entries of a poller's round with one append and one fdatasync.
/// - `apply` runs committed entries through the state machines, many groups per engine batch.
/// - `transport` carries messages between stores.
///
/// Start with [dev.cairn.multiraft.MultiRaft], then [dev.cairn.multiraft.group.Group].
@NullMarked
package dev.cairn.multiraft;

import org.jspecify.annotations.NullMarked;
