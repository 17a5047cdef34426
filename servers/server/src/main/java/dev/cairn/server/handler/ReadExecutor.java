package dev.cairn.server.handler;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.server.admission.FairQueue;
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Runs reads without blocking an event loop. Multi-key reads run on the read pool. A point read
/// runs in place if it hits the block cache, and on the disk pool otherwise.
///
/// @param diskPool runs point reads that miss the cache
/// @param pool runs multi-key reads
/// @param load estimates the wait for `pool`
/// @param quota limits the memory of reads
/// @param clock enforces request deadlines
/// @param queue orders the reads that wait for `pool`
public record ReadExecutor(
    ReplicatedKv kv,
    Loops.Pool diskPool,
    Loops.Pool pool,
    QueueLoad load,
    MemoryQuota quota,
    Clock clock,
    FairQueue queue) {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long BACKOFF_MILLIS_MIN = 10;
  private static final long BACKOFF_MILLIS_MAX = 2_000;

  public ReadExecutor(
      ReplicatedKv kv,
      Loops.Pool diskPool,
      Loops.Pool pool,
      QueueLoad load,
      MemoryQuota quota,
      Clock clock) {
    this(kv, diskPool, pool, load, quota, clock, new FairQueue(pool, clock));
  }

  /// An executor for `other` that shares this one's pools, queue and quota.
  public ReadExecutor withKv(ReplicatedKv other) {
    return new ReadExecutor(other, diskPool, pool, load, quota, clock, queue);
  }

  /// The request-specific part of a multi-key read.
  public interface ReadTask<R> extends ReadTarget<R> {
    /// Performs the read, adding results to `permit` as they are found.
    R read(RegionView view, MemoryPermit permit);
  }

  /// Where a read goes, and its response if it cannot be served there.
  public interface ReadTarget<R> {
    /// The Region and replicas to read from.
    default RegionContext regionContext(Context context) {
      return RegionRequests.regionContext(context);
    }

    /// Builds a response that carries only `error`.
    R regionErrorResponse(Error error);

    /// Builds the response for a Region that cannot be read.
    default R regionErrorResponse(RegionError error) {
      return regionErrorResponse(ErrorMapper.regionError(error));
    }
  }

  /// Reads one key of a granted view. `read` runs a second time after a cache miss.
  public <R> void readKey(
      RegionView view,
      Function<Reads, R> read,
      Function<RegionError, R> onRegionError,
      ResponseCallback<R> callback) {
    R response;
    try {
      response = read.apply(view.cachedReads());
    } catch (CacheMissException _) {
      queueDiskRead(() -> read.apply(view.reads()), onRegionError, callback::send);
      return;
    } catch (CorruptDataException corrupt) {
      response = onRegionError.apply(RegionError.ServerBusy.of(corrupt));
    }
    callback.send(response);
  }

  /// Runs a short read on a snapshot of a granted view. It uses the disk pool, and so waits for no
  /// scan.
  public <R> void readSnapshot(
      RegionView view,
      Function<Reads, R> read,
      Function<RegionError, R> onRegionError,
      Consumer<R> done) {
    queueDiskRead(
        () -> {
          try (var snapshot = view.snapshot()) {
            return read.apply(snapshot);
          }
        },
        onRegionError,
        done);
  }

  private <R> void queueDiskRead(
      Supplier<R> read, Function<RegionError, R> onRegionError, Consumer<R> done) {
    if (!diskPool.tryExecute(() -> readFromDisk(read, onRegionError, done))) {
      done.accept(
          onRegionError.apply(
              new RegionError.ServerBusy(
                  "too many reads are waiting for the disk", BACKOFF_MILLIS_MIN)));
    }
  }

  private static <R> void readFromDisk(
      Supplier<R> read, Function<RegionError, R> onRegionError, Consumer<R> done) {
    R response;
    try {
      response = read.get();
    } catch (CorruptDataException corrupt) {
      response = onRegionError.apply(RegionError.ServerBusy.of(corrupt));
    } catch (RuntimeException bug) {
      // The disk pool survives an exception, so the request needs a response.
      done.accept(onRegionError.apply(new RegionError.Undetermined("internal error: " + bug)));
      throw bug;
    }
    done.accept(response);
  }

  /// Runs `task` on the read pool once the Region grants the read. `bytes` is the request size.
  public <R> void read(
      Context context, long bytes, ReadTask<R> task, ResponseCallback<R> callback) {
    begin(
        context,
        bytes,
        task,
        callback,
        (view, permit) -> completeRead(view, task, permit, callback));
  }

  /// Calls `onGranted` on a read thread once the Region grants the read, or else sends an error.
  /// `onGranted` has to confirm the view, respond and close the permit.
  public <R> void begin(
      Context context,
      long bytes,
      ReadTarget<R> task,
      ResponseCallback<R> callback,
      BiConsumer<RegionView, MemoryPermit> onGranted) {
    var redirect = kv.redirect(context.getRegionId());
    if (redirect != null) {
      callback.send(task.regionErrorResponse(redirect));
      return;
    }
    long threshold = context.getBusyThresholdMs();
    if (threshold > 0 && load.estimatedWaitMillis() > threshold) {
      var busy = busyError("the estimated read wait exceeds the request's busy threshold");
      callback.send(task.regionErrorResponse(ErrorMapper.regionError(busy)));
      return;
    }
    var permit = quota.newPermit();
    if (!permit.tryAdd(bytes + MemoryQuota.OVERHEAD_BYTES)) {
      callback.send(task.regionErrorResponse(ErrorMapper.regionError(permit.busyError())));
      return;
    }
    long startNanos = clock.monotonicNanos();
    var target = task.regionContext(context);
    boolean queued =
        queue.tryExecute(
            context,
            load.queued(() -> {
              if (target.stages() != null) {
                target.stages().begun();
              }
              if (isPastDeadline(context, startNanos)) {
                finish(task.regionErrorResponse(ErrorMapper.deadlineExceeded()), permit, callback);
              } else {
                kv.read(
                    target,
                    outcome -> {
                      switch (outcome) {
                        case ReadOutcome.Refused(var error) ->
                            finish(task.regionErrorResponse(error), permit, callback);
                        case ReadOutcome.Granted(var view) -> onGranted.accept(view, permit);
                      }
                    });
              }
            }));
    if (!queued) {
      load.notQueued();
      var busy = busyError("the read pool's queue is full");
      finish(task.regionErrorResponse(ErrorMapper.regionError(busy)), permit, callback);
    }
  }

  /// Queues the next part of a long read behind the waiting reads. Returns an error if the pool
  /// does not take it.
  public @Nullable RegionError resume(Context context, Runnable work) {
    if (queue.tryExecute(context, load.queued(work))) {
      return null;
    }
    load.notQueued();
    return busyError("the read pool's queue is full");
  }

  private RegionError busyError(String reason) {
    long wait = load.estimatedWaitMillis();
    return new RegionError.ServerBusy(
        reason, Math.clamp(wait, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX), wait);
  }

  private static <R> void completeRead(
      RegionView view, ReadTask<R> task, MemoryPermit permit, ResponseCallback<R> callback) {
    try (permit) {
      R response = task.read(view, permit);
      // After the read: removing a replica deletes files under open snapshots too.
      var removed = view.confirm();
      callback.send(removed == null ? response : task.regionErrorResponse(removed));
    } catch (CorruptDataException corrupt) {
      callback.send(task.regionErrorResponse(RegionError.ServerBusy.of(corrupt)));
    }
  }

  private static <R> void finish(R response, MemoryPermit permit, ResponseCallback<R> callback) {
    try (permit) {
      callback.send(response);
    }
  }

  /// The bytes read for a point lookup; 0 if the key was not found.
  public static long bytesRead(byte[] key, byte @Nullable [] stored) {
    return stored == null ? 0 : (long) key.length + stored.length;
  }

  private boolean isPastDeadline(Context context, long startNanos) {
    long limitMillis = context.getMaxExecutionDurationMs();
    return limitMillis > 0 && clock.monotonicNanos() - startNanos > saturatedNanos(limitMillis);
  }

  private static long saturatedNanos(long millis) {
    return millis > Long.MAX_VALUE / NANOS_PER_MILLI ? Long.MAX_VALUE : millis * NANOS_PER_MILLI;
  }
}
