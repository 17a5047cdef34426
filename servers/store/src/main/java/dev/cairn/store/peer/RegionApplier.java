package dev.cairn.store.peer;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.message.ApplyObserver;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies a Region's committed entries in order, and holds the peer's state as of the last one.
///
/// An entry that changes what the Region may serve calls [#pause]. Later entries then wait until
/// the poller has published the change and calls [LocalPeer#resumeApply].
///
/// Thread: the peer's apply worker, except where a method says otherwise.
public final class RegionApplier {
  private final Group group;
  private final GroupInbox<PeerMessage, ApplyResult> inbox;
  private final Dispatcher dispatcher;
  private final ArrayDeque<List<Work>> pending = new ArrayDeque<>();
  private LocalPeerState state;
  private boolean paused;
  private boolean stalled;
  private long flushBeforeSplitIndex;
  private long lastIngestIndex;
  private long beforeIngestsIndex;

  /// The tasks that wait for the ingest in progress; null if there is none.
  private @Nullable List<ApplyTask> afterIngest;

  private final List<ApplyObserver> observers = new ArrayList<>();

  /// No later entry has had writes; -1 until an entry follows the start or the last snapshot.
  private long lastWriteIndex = -1;

  /// The entry before the current one, if it belongs to the same task.
  private @Nullable Entry previous;

  /// A committed entry, with a callback for each write in it if it was proposed here.
  public record Work(Entry entry, List<WriteListener> callbacks) {}

  /// Passes an entry to the operation that applies it.
  public interface Dispatcher {
    void apply(RegionApplier applier, Work work, ApplyContext context);
  }

  public RegionApplier(
      Group group,
      GroupInbox<PeerMessage, ApplyResult> inbox,
      LocalPeerState state,
      Dispatcher dispatcher) {
    this.group = group;
    this.inbox = inbox;
    this.state = state;
    this.dispatcher = dispatcher;
  }

  public LocalPeerState state() {
    return state;
  }

  public Region region() {
    return state.region();
  }

  /// Changes the peer's state and adds it to the write batch.
  public void stageState(LocalPeerState changed, ApplyContext context) {
    if (changed.region().epoch().version() != region().epoch().version()) {
      observers.clear();
    }
    state = changed;
    LocalStateStorage.putPeer(context.batch(), changed);
  }

  /// Takes the state that a snapshot has already written.
  public void reset(LocalPeerState installed) {
    state = installed;
    lastWriteIndex = -1;
    observers.clear();
  }

  /// Records that the effect of `entry` must be durable before a later split takes effect.
  public void requireFlushBeforeSplit(Entry entry) {
    flushBeforeSplitIndex = entry.index();
  }

  /// The index of the last such entry since this peer was opened, or 0.
  public long flushBeforeSplitIndex() {
    return flushBeforeSplitIndex;
  }

  /// Passes later writes to `observer`, until the Region's epoch version changes.
  public void addObserver(ApplyObserver observer) {
    observers.removeIf(old -> !old.isActive());
    observers.add(observer);
  }

  /// Records that `entry` has writes.
  public void onWrite(Entry entry) {
    lastWriteIndex = entry.index();
  }

  /// See [ApplyObserver#onLastWrite].
  public long lastWriteIndex(long appliedIndex) {
    return lastWriteIndex < 0 ? appliedIndex : lastWriteIndex;
  }

  /// The observers that are still active; normally none.
  public List<ApplyObserver> observers() {
    if (!observers.isEmpty()) {
      observers.removeIf(observer -> !observer.isActive());
    }
    return observers;
  }

  void apply(List<Work> works, ApplyContext context) {
    if (stalled) {
      reportUnapplied(works);
      return;
    }
    if (paused) {
      pending.addLast(works);
      return;
    }
    if (lastWriteIndex < 0) {
      lastWriteIndex = works.getFirst().entry().index() - 1;
    }
    int next = 0;
    while (next < works.size() && !paused) {
      var work = works.get(next++);
      dispatcher.apply(this, work, context);
      previous = work.entry();
    }
    previous = null;
    if (stalled) {
      reportUnapplied(works.subList(next - 1, works.size()));
      pending.forEach(this::reportUnapplied);
      pending.clear();
    } else if (!paused) {
      var last = position(works.getLast().entry());
      stageApplied(last, context);
      context.afterWrite(() -> group.reportApplied(last.index()));
    } else if (next < works.size()) {
      pending.addFirst(works.subList(next, works.size()));
    }
  }

  /// Writes all earlier entries to the engine, for an entry that reads their effect.
  public void writePrevious(ApplyContext context) {
    if (previous != null) {
      stageApplied(position(previous), context);
    }
    context.writeBatch();
  }

  /// Writes the batch to the engine now, atomically with `position` as the applied index.
  public void writeThrough(ApplyState position, ApplyContext context) {
    stageApplied(position, context);
    context.writeBatch();
  }

  private void stageApplied(ApplyState position, ApplyContext context) {
    context.stageLast(
        group.id(), batch -> LocalStateStorage.putApplied(batch, group.id(), position));
  }

  public static ApplyState position(Entry entry) {
    return new ApplyState(entry.index(), entry.term());
  }

  /// Stops after the current entry, without reporting it as applied.
  public void pause() {
    paused = true;
  }

  /// Stops for good, before the current entry, which must have changed nothing. All earlier entries
  /// must be written.
  public void stall() {
    stalled = true;
    paused = true;
  }

  /// Pauses while another thread ingests the files of `entry`. Returns the index of the last
  /// earlier entry that ingested nothing.
  public long beginIngest(Entry entry) {
    if (entry.index() != lastIngestIndex + 1) {
      beforeIngestsIndex = entry.index() - 1;
    }
    lastIngestIndex = entry.index();
    // An observer that has seen this index may have seen only a part of the ingest.
    lastWriteIndex = entry.index() + 1;
    afterIngest = new ArrayList<>();
    pause();
    return beforeIngestsIndex;
  }

  /// Writes the applied index of the ingest in progress. Apply stays paused.
  public void finishIngest(Entry entry, ApplyContext context) {
    writeThrough(position(entry), context);
    endIngest(context);
  }

  /// Stops for good, because the ingest in progress has failed.
  public void stallIngest(Work work, ApplyContext context) {
    stall();
    reportUnapplied(List.of(work));
    pending.forEach(this::reportUnapplied);
    pending.clear();
    endIngest(context);
  }

  private void endIngest(ApplyContext context) {
    var waiting = Invariant.present(afterIngest, "ingest in progress");
    afterIngest = null;
    waiting.forEach(task -> task.run(context));
  }

  /// Runs `task` as soon as the Region's data matches its applied index.
  public void runBetweenEntries(ApplyTask task, ApplyContext context) {
    if (afterIngest == null) {
      task.run(context);
    } else {
      afterIngest.add(task);
    }
  }

  private void reportUnapplied(List<Work> works) {
    send(
        new LifecycleMessage.ApplyStalled(
            works.stream().flatMap(work -> work.callbacks().stream()).toList()));
  }

  void resume(ApplyContext context) {
    paused = false;
    while (!paused && !pending.isEmpty()) {
      apply(pending.removeFirst(), context);
    }
  }

  /// Runs a task on the peer's apply worker, even while apply is paused. Any thread.
  public void submit(ApplyTask task) {
    group.submitApply(task);
  }

  /// Sends a message to the peer's poller. Any thread.
  public void send(PeerMessage message) {
    inbox.send(message);
  }

  /// Reports `entry` as applied, with a result for the poller, once the batch is written.
  public void report(Entry entry, ApplyResult result, ApplyContext context) {
    context.afterWrite(() -> inbox.reportApplied(entry.index(), result));
  }
}
