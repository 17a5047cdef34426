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
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import dev.cairn.server.admission.FairQueue;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.RequestSize;
import dev.cairn.server.error.ErrorMapper;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Runs reads without blocking an event loop. Most multi-key reads run on the read pool. A point
/// read runs in place if it hits the block cache, and on the disk pool otherwise.
///
/// A read gets a view that counts what it loads in its [RequestMemory]. If that stops the read, its
/// response is the error.
///
/// @param diskPool runs point reads that miss the cache
/// @param pool runs multi-key reads
/// @param load estimates the wait for `pool`
/// @param memory limits the memory of reads
/// @param clock enforces request deadlines
/// @param queue orders the reads that wait for `pool`
public record ReadExecutor(
    ReplicatedKv kv,
    Loops.Pool diskPool,
    Loops.Pool pool,
    QueueLoad load,
    MemoryAdmission memory,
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
      MemoryAdmission memory,
      Clock clock) {
    this(kv, diskPool, pool, load, memory, clock, new FairQueue(pool, clock));
  }

  /// An executor for `other` that shares this one's pools, queue and quota.
  public ReadExecutor withKv(ReplicatedKv other) {
    return new ReadExecutor(other, diskPool, pool, load, memory, clock, queue);
  }

  /// The quota of all requests in flight.
  public MemoryQuota quota() {
    return memory.requests();
  }

  /// The request-specific part of a multi-key read.
  public interface ReadTask<R> extends ReadTarget<R> {
    /// Performs the read. All that it loads from `view` counts in `memory`.
    R read(RegionView view, RequestMemory memory);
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

  /// Reads one or a few keys once the Region grants it. `read` runs a second time after a cache
  /// miss.
  public <R> void readKey(
      RegionContext target,
      BiFunction<RegionView, Reads, R> read,
      Function<RegionError, R> onRegionError,
      ResponseCallback<R> callback) {
    kv.read(
        target,
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> callback.send(onRegionError.apply(error));
            case ReadOutcome.Granted(var view) ->
                readKey(view, RequestMemory.of(target), read, onRegionError, callback);
          }
        });
  }

  private <R> void readKey(
      RegionView view,
      RequestMemory memory,
      BiFunction<RegionView, Reads, R> read,
      Function<RegionError, R> onRegionError,
      ResponseCallback<R> callback) {
    R response;
    try {
      var metered = memory.meter(view);
      response = read.apply(metered, metered.cachedReads());
    } catch (CacheMissException _) {
      var metered = memory.meter(view);
      queueDiskRead(() -> read.apply(metered, metered.reads()), onRegionError, callback::send);
      return;
    } catch (CorruptDataException corrupt) {
      response = onRegionError.apply(RegionError.ServerBusy.of(corrupt));
    } catch (RequestRefusedException refused) {
      response = onRegionError.apply(refused.error());
    }
    callback.send(response);
  }

  /// Like [#readKey], for a key that needs a snapshot. It always uses the disk pool.
  public <R> void readKeyInSnapshot(
      RegionContext target,
      BiFunction<RegionView, Reads, R> read,
      Function<RegionError, R> onRegionError,
      ResponseCallback<R> callback) {
    kv.read(
        target,
        outcome -> {
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> callback.send(onRegionError.apply(error));
            case ReadOutcome.Granted(var view) -> {
              var metered = RequestMemory.of(target).meter(view);
              readSnapshot(
                  metered, reads -> read.apply(metered, reads), onRegionError, callback::send);
            }
          }
        });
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
    } catch (RequestRefusedException refused) {
      response = onRegionError.apply(refused.error());
    } catch (RuntimeException bug) {
      // The disk pool survives an exception, so the request needs a response.
      done.accept(onRegionError.apply(new RegionError.Undetermined("internal error: " + bug)));
      throw bug;
    }
    done.accept(response);
  }

  /// Runs `task` on the read pool once the Region grants the read. Its cursors stop it when its
  /// client has gone or its deadline has passed.
  public <R> void read(Context context, ReadTask<R> task, ResponseCallback<R> callback) {
    long startNanos = clock.monotonicNanos();
    Runnable checkStop =
        () -> {
          if (callback.isCancelled() || isPastDeadline(context, startNanos)) {
            throw new RequestRefusedException(RegionError.ServerBusy.DEADLINE_EXCEEDED);
          }
        };
    begin(
        context,
        task,
        checkStop,
        callback,
        (view, counted, done) -> done.send(completeRead(view, task, counted)));
  }

  /// Performs a read that its Region has granted.
  public interface GrantedRead<R> {
    /// Has to confirm the view, and to respond to `done`. It must catch [RequestRefusedException].
    void run(RegionView view, RequestMemory memory, ResponseCallback<R> done);
  }

  /// Calls `read` on a read thread once the Region grants it, or else sends an error.
  public <R> void begin(
      Context context,
      ReadTarget<R> task,
      Runnable checkStop,
      ResponseCallback<R> callback,
      GrantedRead<R> read) {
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
    var target = task.regionContext(context);
    var counted = target.stages() == null ? null : target.stages().memory();
    if (counted != null) {
      enqueue(
          context,
          target,
          task,
          callback,
          view -> read.run(counted.meter(view, checkStop), counted, callback));
      return;
    }
    // A request of another service than `tikvpb.Tikv`.
    var permit = memory.newPermit(RequestSize.SMALL);
    ResponseCallback<R> closing =
        ResponseCallback.cancellable(
            callback::isCancelled,
            response -> {
              try (permit) {
                callback.send(response);
              }
            });
    enqueue(
        context,
        target,
        task,
        closing,
        view -> read.run(permit.meter(view, checkStop), permit, closing));
  }

  private <R> void enqueue(
      Context context,
      RegionContext target,
      ReadTarget<R> task,
      ResponseCallback<R> callback,
      Consumer<RegionView> onGranted) {
    long startNanos = clock.monotonicNanos();
    var busy =
        resume(
            context,
            () -> {
              if (target.stages() != null) {
                target.stages().begun();
              }
              if (isPastDeadline(context, startNanos)) {
                callback.send(task.regionErrorResponse(ErrorMapper.deadlineExceeded()));
                return;
              }
              kv.read(
                  target,
                  outcome -> {
                    switch (outcome) {
                      case ReadOutcome.Refused(var error) ->
                          callback.send(task.regionErrorResponse(error));
                      case ReadOutcome.Granted(var view) -> onGranted.accept(view);
                    }
                  });
            });
    if (busy != null) {
      callback.send(task.regionErrorResponse(ErrorMapper.regionError(busy)));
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

  private static <R> R completeRead(RegionView view, ReadTask<R> task, RequestMemory memory) {
    try {
      R response = task.read(view, memory);
      // After the read: removing a replica deletes files under open snapshots too.
      var removed = view.confirm();
      return removed == null ? response : task.regionErrorResponse(removed);
    } catch (CorruptDataException corrupt) {
      return task.regionErrorResponse(RegionError.ServerBusy.of(corrupt));
    } catch (RequestRefusedException refused) {
      return task.regionErrorResponse(refused.error());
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
