package dev.cairn.multiraft.group;

import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Ready;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns a group's entries and hard state into requests to the log writer, and holds back the
/// messages that depend on them until they are durable.
///
/// Thread: the group's poller.

final class LogPersister {
  /// Replies that only wait for earlier writes are dropped beyond this, as on a hung disk.
  private static final int DEFERRED_REPLIES_MAX = 64;

  /// The output number of a write that the Raft node did not request.
  static final long NO_OUTPUT = 0;

  private final long group;
  private final GroupLog view;
  private final GroupServices services;
  private final Consumer<GroupEvent> events;
  private @Nullable HardState unwritten;
  private @Nullable PendingReset reset;
  private long inFlight;

  /// The log restarts after `snapshot` once the write for `output` is durable.
  private record PendingReset(SnapshotMeta snapshot, long output) {}

  LogPersister(long group, GroupLog view, GroupServices services, Consumer<GroupEvent> events) {
    this.group = group;
    this.view = view;
    this.services = services;
    this.events = events;
  }

  boolean isIdle() {
    return inFlight == 0;
  }

  /// Writes what `output` requires, and then sends `replies`.
  ///
  /// @param onlyApplyWaits whether the node needs to learn of the write only to apply its entries
  void persist(Ready output, List<GroupMessage> replies, boolean onlyApplyWaits) {
    remember(output.hardState());
    if (output.mustSync()) {
      long weight = services.backlog().add(output.entries());
      long urgentFromCommit =
          onlyApplyWaits && !output.entries().isEmpty() ? output.entries().getFirst().index() : 0;
      submit(
          changes(output.entries()),
          replies,
          new GroupEvent.Persisted(output.number(), urgentFromCommit),
          weight);
    } else if (!replies.isEmpty() && inFlight > 0) {
      if (inFlight < DEFERRED_REPLIES_MAX) {
        submit(_ -> {}, replies, output.number());
      }
    } else {
      replies.forEach(services.transport()::send);
    }
  }

  /// Resets the log to an installed snapshot, writes the rest of `output`, then sends `replies`.
  void persistSnapshot(SnapshotMeta snapshot, Ready output, List<GroupMessage> replies) {
    remember(output.hardState());
    reset = new PendingReset(snapshot, output.number());
    var changes = changes(output.entries());
    submit(
        batch -> {
          batch.truncate(group, snapshot.index(), snapshot.term());
          changes.accept(batch);
        },
        replies,
        output.number());
  }

  void truncate(long index, long term) {
    view.truncate(index, term);
    submit(batch -> batch.truncate(group, index, term), List.of(), NO_OUTPUT);
  }

  void writeNote(byte[] note) {
    submit(batch -> batch.note(group, note), List.of(), NO_OUTPUT);
  }

  void onPersisted(long output) {
    inFlight--;
    if (output != NO_OUTPUT && reset != null && output >= reset.output()) {
      view.truncate(reset.snapshot().index(), reset.snapshot().term());
      reset = null;
    }
  }

  private void remember(@Nullable HardState state) {
    if (state != null) {
      unwritten = state;
    }
  }

  /// The latest hard state is written along with entries: a higher commit index alone is not worth
  /// an fdatasync.
  private Consumer<RaftLog.Batch> changes(List<Entry> entries) {
    var state = unwritten;
    unwritten = null;
    return batch -> {
      if (!entries.isEmpty()) {
        batch.append(group, GroupLog.toStore(entries));
      }
      if (state != null) {
        batch.hardState(group, new HardStateRecord(state.term(), state.vote(), state.commit()));
      }
    };
  }

  private void submit(Consumer<RaftLog.Batch> changes, List<GroupMessage> replies, long output) {
    submit(changes, replies, new GroupEvent.Persisted(output, 0), 0);
  }

  private void submit(
      Consumer<RaftLog.Batch> changes,
      List<GroupMessage> replies,
      GroupEvent.Persisted event,
      long weight) {
    inFlight++;
    Runnable onDurable =
        () -> {
          services.backlog().remove(weight);
          events.accept(event);
        };
    services.persist().accept(new PersistRequest(changes, replies, onDurable));
  }
}
