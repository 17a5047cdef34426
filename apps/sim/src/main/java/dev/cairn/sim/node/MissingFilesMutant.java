package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.command.LogEntryCodec;
import java.util.HashSet;
import java.util.Set;

/// Lets an ingest entry whose files have not arrived into a store's log, where it then ingests
/// nothing: [Mutant#INGEST_WITHOUT_FILE].
final class MissingFilesMutant {
  private final Set<Key> entriesWithFiles = new HashSet<>();

  void onFiles(GroupMessage.EntryFiles message) {
    entriesWithFiles.add(Key.of(message.entry()));
  }

  GroupMessage change(GroupMessage message) {
    if (!(message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append)) {
      return message;
    }
    var entries = append.entries().stream().map(this::changeEntry).toList();
    var changed =
        new Message.Append(
            append.from(),
            append.to(),
            append.term(),
            append.prevIndex(),
            append.prevTerm(),
            entries,
            append.commit());
    return new GroupMessage.OfRaft(
        raft.group(), raft.from(), raft.to(), raft.epoch(), changed, null, null);
  }

  private Entry changeEntry(Entry entry) {
    return LogEntryCodec.ingestOf(entry) == null || entriesWithFiles.contains(Key.of(entry.data()))
        ? entry
        : new Entry(entry.term(), entry.index(), entry.kind(), new byte[0]);
  }
}
