/// Drives many actors on a few threads, like TiKV's batch system. Only its poller's thread touches
/// an actor; other threads post to its mailbox. This package is independent of Raft and of keys.
@NullMarked
package dev.cairn.multiraft.poll;

import org.jspecify.annotations.NullMarked;
