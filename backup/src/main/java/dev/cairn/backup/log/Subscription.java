package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.store.message.ApplyObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Buffers the changes of one Region, without a gap, from a snapshot on.
///
/// It never blocks apply. If a change cannot be buffered, the subscription ends; what it has is
/// still a valid prefix, and the initial scan of its successor copies the rest.
///
/// Thread-safe.
final class Subscription implements ApplyObserver {
  private final Context context;
  private final CompletableFuture<Optional<Start>> started = new CompletableFuture<>();
  private volatile boolean active = true;
  private volatile @Nullable RegionView view;
  private @Nullable Snapshot snapshot;
  private List<Change> changes = new ArrayList<>();
  private long bufferedBytes;

  /// What the subscriptions of a session share.
  ///
  /// @param onDropped receives the reason why a change could not be buffered
  record Context(
      ChangeDecoder decoder, StampClock stamps, BufferQuota quota, Consumer<String> onDropped) {}

  /// Where the subscription starts.
  record Start(RegionView view, Position position, StampClock.Stamp stamp) {}

  /// The records of one log entry.
  ///
  /// @param bytes what they take of the quota
  record Change(
      Position position, StampClock.Stamp stamp, List<BackupRecord> records, long bytes) {}

  Subscription(Context context) {
    this.context = context;
  }

  /// Completes when the snapshot is taken; empty if the subscription was rejected or cancelled.
  CompletableFuture<Optional<Start>> started() {
    return started;
  }

  @Override
  public void onStart(RegionView startView, long appliedIndex, Snapshot startSnapshot) {
    synchronized (this) {
      if (!active) {
        startSnapshot.close();
        return;
      }
      snapshot = startSnapshot;
      view = startView;
    }
    var position = Position.ofSnapshot(startView.region().epoch().version(), appliedIndex);
    started.complete(Optional.of(new Start(startView, position, context.stamps().current())));
  }

  @Override
  public void onRejected() {
    cancel();
  }

  @Override
  public void onEntry(long index, List<List<Mutation>> writes, Reads reads) {
    var records = new ArrayList<BackupRecord>();
    try {
      writes.forEach(write -> context.decoder().decode(write, reads, records));
    } catch (RecordException | CorruptDataException e) {
      drop(String.valueOf(e.getMessage()));
      return;
    }
    if (!records.isEmpty()
        && !append(new Position(region().epoch().version(), index, 0), records)) {
      drop("the memory quota (log-backup.memory-quota) is used up");
    }
  }

  /// The stamp is taken under the lock, so a [#drain] after a tick sees every change that it dates.
  private synchronized boolean append(Position position, List<BackupRecord> records) {
    if (!active) {
      return true;
    }
    long bytes = 0;
    for (var record : records) {
      bytes += record.size() + SnapshotWriter.RECORD_OVERHEAD_BYTES;
    }
    if (!context.quota().tryAcquire(bytes)) {
      return false;
    }
    changes.add(new Change(position, context.stamps().current(), records, bytes));
    bufferedBytes += bytes;
    return true;
  }

  private void drop(String reason) {
    active = false;
    context.onDropped().accept(reason);
  }

  @Override
  public boolean isActive() {
    return active;
  }

  /// The Region as of the start.
  Region region() {
    return Invariant.present(view, "view of a started subscription").region();
  }

  /// Whether every change so far was buffered, given that the Region now is `current`.
  boolean isComplete(Region current) {
    var start = view;
    return active
        && start != null
        && start.confirm() == null
        && start.region().epoch().version() == current.epoch().version();
  }

  /// Hands the snapshot to the caller, who must close it. Null after [#cancel].
  synchronized @Nullable Snapshot takeSnapshot() {
    var taken = snapshot;
    snapshot = null;
    return taken;
  }

  /// What the buffered changes take of the quota.
  synchronized long bufferedBytes() {
    return bufferedBytes;
  }

  /// Removes and returns the buffered changes. The caller releases their quota.
  synchronized List<Change> drain() {
    var drained = changes;
    changes = new ArrayList<>();
    bufferedBytes = 0;
    return drained;
  }

  /// Stops buffering.
  void cancel() {
    synchronized (this) {
      active = false;
    }
    var unused = takeSnapshot();
    if (unused != null) {
      unused.close();
    }
    started.complete(Optional.empty());
  }
}
