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
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import java.util.function.Function;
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
public record ReadExecutor(
    ReplicatedKv kv,
    Loops.Pool diskPool,
    Loops.Pool pool,
    QueueLoad load,
    MemoryQuota quota,
    Clock clock) {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long BACKOFF_MILLIS_MIN = 10;
  private static final long BACKOFF_MILLIS_MAX = 2_000;

  /// The request-specific part of a multi-key read.
  public interface ReadTask<R> {
    /// The Region and replicas to read from.
    default RegionContext regionContext(Context context) {
      return RegionRequests.regionContext(context);
    }

    /// Performs the read, adding results to `permit` as they are found.
    R read(RegionView view, MemoryPermit permit);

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
      if (diskPool.tryExecute(() -> callback.send(readFromDisk(view, read, onRegionError)))) {
        return;
      }
      response =
          onRegionError.apply(
              new RegionError.ServerBusy(
                  "too many reads are waiting for the disk", BACKOFF_MILLIS_MIN));
    } catch (CorruptDataException corrupt) {
      response = onRegionError.apply(RegionError.ServerBusy.of(corrupt));
    }
    callback.send(response);
  }

  private static <R> R readFromDisk(
      RegionView view, Function<Reads, R> read, Function<RegionError, R> onRegionError) {
    try {
      return read.apply(view.reads());
    } catch (CorruptDataException corrupt) {
      return onRegionError.apply(RegionError.ServerBusy.of(corrupt));
    }
  }

  /// Runs `task` on the read pool once the Region grants the read. `bytes` is the request size.
  public <R> void read(
      Context context, long bytes, ReadTask<R> task, ResponseCallback<R> callback) {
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
        pool.tryExecute(
            load.queued(() -> {
              if (target.stages() != null) {
                target.stages().begun();
              }
              if (isPastDeadline(context, startNanos)) {
                finish(task.regionErrorResponse(ErrorMapper.deadlineExceeded()), permit, callback);
              } else {
                kv.read(target, outcome -> completeRead(outcome, task, permit, callback));
              }
            }));
    if (!queued) {
      load.notQueued();
      var busy = busyError("the read pool's queue is full");
      finish(task.regionErrorResponse(ErrorMapper.regionError(busy)), permit, callback);
    }
  }

  private RegionError busyError(String reason) {
    long wait = load.estimatedWaitMillis();
    return new RegionError.ServerBusy(
        reason, Math.clamp(wait, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX), wait);
  }

  private static <R> void completeRead(
      ReadOutcome outcome, ReadTask<R> task, MemoryPermit permit, ResponseCallback<R> callback) {
    try (permit) {
      callback.send(
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> task.regionErrorResponse(error);
            case ReadOutcome.Granted(var view) -> {
              R response = task.read(view, permit);
              // After the read: removing a replica deletes files under open snapshots too.
              var removed = view.confirm();
              yield removed == null ? response : task.regionErrorResponse(removed);
            }
          });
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
