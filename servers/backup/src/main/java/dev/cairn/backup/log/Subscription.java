package dev.cairn.backup.log;

import com.google.common.collect.Sets;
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
import dev.cairn.store.flow.BufferQuota;
import dev.cairn.store.message.ApplyObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Buffers the changes of one Region, without a gap, from a snapshot on.
///
/// It never blocks apply. If a change cannot be buffered, the subscription ends; what it has is
/// still a valid prefix, and the initial scan of its successor copies the rest.
///
/// A commit has only keys, so the size of a log entry does not bound the values that it commits.
/// Each record is therefore charged to the quota before the next one is read.
///
/// Thread-safe.
final class Subscription implements ApplyObserver {
  private final Context context;
  private final CompletableFuture<Optional<Start>> started = new CompletableFuture<>();
  private volatile boolean active = true;
  private volatile boolean cancelled;
  private volatile boolean overflowed;
  private volatile @Nullable RegionView view;
  private @Nullable Snapshot snapshot;
  private List<Change> changes = new ArrayList<>();
  private long bufferedBytes;
  private volatile DamagedLocks recorded = DamagedLocks.NONE;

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

  /// Unwinds the decoding of an entry.
  private static final class QuotaExceeded extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// Collects the records of one entry and charges them to the quota.
  private final class ChargedRecords implements Consumer<BackupRecord> {
    private final List<BackupRecord> records = new ArrayList<>();
    private long bytes;

    @Override
    public void accept(BackupRecord record) {
      long size = SnapshotWriter.heapBytes(record);
      if (!context.quota().tryAcquire(size)) {
        throw new QuotaExceeded();
      }
      bytes += size;
      records.add(record);
    }
  }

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
    buffer(index, out -> writes.forEach(write -> context.decoder().decode(write, reads, out)));
  }

  /// Buffers the lost versions of these transactions' locks, and returns the transactions that a
  /// checkpoint may now pass. For one thread at a time.
  Set<Long> recordAsLost(Set<Long> damagedTxns, Reads reads) {
    if (damagedTxns.isEmpty()) {
      return Set.of();
    }
    var found = DamagedLocks.scan(reads, region().range(), damagedTxns);
    // No entry has made this change. It must also count for a backup that has read past the locks.
    buffer(Long.MAX_VALUE, Sets.difference(found.lostVersions(), recorded.lostVersions())::forEach);
    recorded = found;
    return active ? found.txns() : Set.of();
  }

  /// Buffers all records of `source`, or ends the subscription.
  private void buffer(long index, Consumer<Consumer<BackupRecord>> source) {
    var entry = new ChargedRecords();
    boolean buffered = false;
    try {
      source.accept(entry);
      buffered = !entry.records.isEmpty() && append(index, entry);
    } catch (QuotaExceeded _) {
      overflowed = true;
      drop("the memory quota (log-backup.memory-quota) is used up");
    } catch (RecordException | CorruptDataException e) {
      drop(String.valueOf(e.getMessage()));
    } finally {
      if (!buffered) {
        context.quota().release(entry.bytes);
      }
    }
  }

  /// The stamp is taken under the lock, so a [#drain] after a tick sees every change that it dates.
  private synchronized boolean append(long index, ChargedRecords entry) {
    if (active) {
      var position = new Position(region().epoch().version(), index, 0);
      changes.add(new Change(position, context.stamps().current(), entry.records, entry.bytes));
      bufferedBytes += entry.bytes;
    }
    return active;
  }

  private void drop(String reason) {
    active = false;
    context.onDropped().accept(reason);
  }

  @Override
  public boolean isActive() {
    return active;
  }

  /// Whether [#cancel] was called. A subscription that ended otherwise still needs its scan.
  boolean isCancelled() {
    return cancelled;
  }

  /// Whether it ended because a change exceeded the quota.
  boolean hasOverflowed() {
    return overflowed;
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

  /// Stops buffering, and aborts the initial scan.
  void cancel() {
    synchronized (this) {
      cancelled = true;
      active = false;
    }
    var unused = takeSnapshot();
    if (unused != null) {
      unused.close();
    }
    started.complete(Optional.empty());
  }
}
