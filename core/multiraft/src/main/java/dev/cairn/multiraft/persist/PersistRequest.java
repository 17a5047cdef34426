package dev.cairn.multiraft.persist;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.transport.GroupMessage;
import java.util.List;
import java.util.function.Consumer;

/// One group's changes to the Raft log, and the actions that must wait until they are durable.
///
/// @param changes adds the group's changes to a batch
/// @param persistedMessages messages to send once the changes are durable
/// @param onDurable runs on the writer thread, so it must only post to a mailbox
public record PersistRequest(
    Consumer<RaftLog.Batch> changes, List<GroupMessage> persistedMessages, Runnable onDurable) {}
