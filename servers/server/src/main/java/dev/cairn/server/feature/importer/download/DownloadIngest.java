package dev.cairn.server.feature.importer.download;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.handler.BulkWrites;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import dev.cairn.store.ingest.IngestSubmitter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Ingests the downloads of one request into their Region. It reads them twice: first to check
/// every pair, so that nothing of a bad file is ingested, and then to write them.
///
/// It waits while the store is busy, because BR answers that error by starting the Region again.
///
/// Thread: one of the ingest pool, which it blocks.
final class DownloadIngest {
  /// How long one write is repeated while the store is busy.
  private static final Duration BUSY_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration BUSY_PAUSE = Duration.ofMillis(100);

  private final Dependencies store;
  private final Context context;
  private final List<FileLayout> layouts;
  private final CallWaiter call;

  /// The mutations that are read but not written, by key.
  private final Deque<List<Mutation>> pending = new ArrayDeque<>();

  private long totalBytes;

  /// The size of an ingest; 0 for ordinary writes.
  private long ingestBytes;

  /// What an ingest uses.
  record Dependencies(
      ReplicatedKv kv,
      WriteGuard guard,
      MemoryQuota quota,
      MaxTsLimit timestamps,
      Clock clock,
      FetchedFiles files) {}

  DownloadIngest(Dependencies store, Context context, List<FileLayout> layouts, CallWaiter call) {
    this.store = store;
    this.context = context;
    this.layouts = layouts;
    this.call = call;
  }

  /// Returns null on success. Throws [dev.cairn.base.error.CairnException] if the files cannot be
  /// ingested.
  @Nullable RegionError run() {
    ReadOutcome read =
        call.await(done -> store.kv().read(RegionRequests.leaderContext(context), done));
    return switch (read) {
      case ReadOutcome.Refused(var error) -> error;
      case ReadOutcome.Granted(var view) -> {
        var error = check(view);
        yield error != null ? error : writeWithQuota(view);
      }
    };
  }

  private RestoredChanges changes(MergedPairs pairs, RegionView view) {
    return new RestoredChanges(
        pairs, view, layouts.stream().anyMatch(one -> one.file().family() == ColumnFamily.WRITE));
  }

  private @Nullable RegionError check(RegionView view) {
    try (var pairs = new MergedPairs(layouts, store.files(), call)) {
      var changes = changes(pairs, view);
      for (var change = changes.next(); change != null; change = changes.next()) {
        var key = Key.of(change.getFirst().firstKey());
        if (!view.region().range().contains(key)) {
          return new RegionError.KeyNotInRegion(key, view.region());
        }
        checkSize(change);
        totalBytes += BulkWrites.sizeOf(change);
      }
      return checkTimestamp(changes.commitTsMax());
    }
  }

  /// An ordinary write must fit into a log entry, and so must each pair of an ingest.
  private void checkSize(List<Mutation> change) {
    long limit = store.kv().entryBytesMax();
    long size = BulkWrites.sizeOf(change);
    if (size > limit && store.kv().ingestsFiles() && BulkWrites.areAllPuts(change)) {
      size = change.stream().mapToLong(BulkWrites::pairBytes).max().orElseThrow();
    }
    if (size > limit) {
      throw new RefusedException(
          "the key %s and its value take %d bytes, but raftstore.raft-entry-max-size allows %d"
              .formatted(Printable.marked(change.getFirst().firstKey()), size, limit));
    }
  }

  /// A version ahead of PD would be invisible, and would make every write of its key conflict.
  private @Nullable RegionError checkTimestamp(long commitTs) {
    var limit = store.timestamps();
    BooleanSupplier isPast = () -> commitTs == 0 || (commitTs > 0 && limit.allows(commitTs));
    if (isPast.getAsBoolean()) {
      return null;
    }
    boolean hasAnswered =
        call.<Boolean>await(done -> {
          var _ = limit.refresh().whenComplete((_, failure) -> done.accept(failure == null));
        });
    if (!hasAnswered) {
      return new RegionError.ServerBusy("PD has not returned a timestamp", BUSY_PAUSE.toMillis());
    }
    if (!isPast.getAsBoolean()) {
      throw new RefusedException(
          ("the backup has the commit ts %s, which is ahead of PD; first move PD's timestamp past"
                  + " the backup's with POST /pd/api/v1/admin/reset-ts")
              .formatted(Long.toUnsignedString(commitTs)));
    }
    return null;
  }

  private @Nullable RegionError writeWithQuota(RegionView view) {
    var quota = store.quota();
    ingestBytes =
        totalBytes > BulkWrites.WRITE_BYTES_MAX ? BulkWrites.ingestBytes(store.kv(), quota) : 0;
    long reserved = Math.min(totalBytes, Math.max(ingestBytes, BulkWrites.WRITE_BYTES_MAX));
    var busy = retryWhileBusy(() -> quota.tryAcquireWrite(reserved) ? null : quota.busyError());
    if (busy != null) {
      return busy;
    }
    try (var pairs = new MergedPairs(layouts, store.files(), call)) {
      var changes = changes(pairs, view);
      RegionError error = null;
      while (error == null && fill(changes)) {
        error = retryWhileBusy(this::writeNext);
      }
      return error;
    } finally {
      quota.releaseWrite(reserved);
    }
  }

  private interface Attempt {
    @Nullable RegionError run();
  }

  private @Nullable RegionError retryWhileBusy(Attempt attempt) {
    long start = store.clock().monotonicNanos();
    var error = attempt.run();
    while (error instanceof RegionError.ServerBusy
        && store.clock().monotonicNanos() - start < BUSY_TIMEOUT.toNanos()) {
      call.pause(BUSY_PAUSE);
      error = attempt.run();
    }
    return error;
  }

  /// Reads enough for one write. Returns false if nothing is left.
  private boolean fill(RestoredChanges changes) {
    long bytes = pending.stream().mapToLong(BulkWrites::sizeOf).sum();
    while (bytes < Math.max(ingestBytes, BulkWrites.WRITE_BYTES_MAX)) {
      var change = changes.next();
      if (change == null) {
        break;
      }
      pending.add(change);
      bytes += BulkWrites.sizeOf(change);
    }
    return !pending.isEmpty();
  }

  /// Writes the first pending changes, and removes them if that succeeds.
  private @Nullable RegionError writeNext() {
    var batch = new ArrayList<Mutation>();
    long writeBytesMax = Math.min(BulkWrites.WRITE_BYTES_MAX, store.kv().entryBytesMax());
    long bytesMax = Math.max(ingestBytes, writeBytesMax);
    long bytes = 0;
    int keys = 0;
    for (var change : pending) {
      if (!BulkWrites.areAllPuts(change)) {
        // Only an ordinary write can delete.
        bytesMax = writeBytesMax;
      }
      bytes += BulkWrites.sizeOf(change);
      if (keys > 0 && bytes > bytesMax) {
        break;
      }
      batch.addAll(change);
      keys++;
    }
    var error = write(batch);
    if (error == null) {
      for (int i = 0; i < keys; i++) {
        pending.remove();
      }
    } else if (error.equals(IngestSubmitter.TIMED_OUT)) {
      ingestBytes = 0;
    }
    return error;
  }

  /// Each write is admitted on its own, so that a long ingest does not delay a write fence.
  private @Nullable RegionError write(List<Mutation> batch) {
    call.checkActive();
    var keys = WrittenKeys.of(batch, change -> UnsafeByteOperations.unsafeWrap(change.firstKey()));
    WriteOutcome outcome =
        call.await(done -> {
          switch (store.guard().admit(context, keys)) {
            case WriteGuard.Admitted admitted ->
                admitted.<WriteOutcome>run(
                    done::accept,
                    written ->
                        BulkWrites.write(
                            store.kv(),
                            RegionRequests.leaderContext(context),
                            batch,
                            ingestBytes > 0,
                            written::send));
            case WriteGuard.Refused(var reason) -> throw new RefusedException(reason);
            case WriteGuard.NotReady(var error) -> done.accept(new WriteOutcome.Refused(error));
          }
        });
    return outcome instanceof WriteOutcome.Refused(var error) ? error : null;
  }
}
