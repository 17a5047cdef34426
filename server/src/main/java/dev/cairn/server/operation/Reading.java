package dev.cairn.server.operation;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.admission.Hold;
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
/// @param admission limits the memory of reads
/// @param clock enforces request deadlines
public record Reading(
    ReplicatedKv kv,
    Loops.Pool diskPool,
    Loops.Pool pool,
    QueueLoad load,
    Admission admission,
    Clock clock) {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long BACKOFF_MILLIS_MIN = 10;
  private static final long BACKOFF_MILLIS_MAX = 2_000;

  /// The request-specific part of a multi-key read.
  public interface Reader<R> {
    /// The Region and replicas to read from.
    default RegionContext address(Context context) {
      return Checks.address(context);
    }

    /// Performs the read, adding results to `hold` as they are found.
    R read(RegionView view, Hold hold);

    /// Builds a response that carries only `error`.
    R refused(Error error);

    /// Builds the response for a Region that cannot be read.
    default R refused(RegionError error) {
      return refused(ErrorMapper.regionError(error));
    }
  }

  /// Reads one key of a granted view. `read` runs a second time after a cache miss.
  public <R> void readKey(
      RegionView view,
      Function<Reads, R> read,
      Function<RegionError, R> refused,
      Answer<R> answer) {
    R response;
    try {
      response = read.apply(view.cachedReads());
    } catch (CacheMissException _) {
      if (diskPool.tryExecute(() -> answer.send(read.apply(view.reads())))) {
        return;
      }
      response =
          refused.apply(
              new RegionError.ServerBusy(
                  "too many reads are waiting for the disk", BACKOFF_MILLIS_MIN));
    }
    answer.send(response);
  }

  /// Runs `reader` on the read pool once the Region grants the read. `bytes` is the request size.
  public <R> void read(Context context, long bytes, Reader<R> reader, Answer<R> answer) {
    var redirect = kv.redirect(context.getRegionId());
    if (redirect != null) {
      answer.send(reader.refused(redirect));
      return;
    }
    long threshold = context.getBusyThresholdMs();
    if (threshold > 0 && load.estimatedWaitMillis() > threshold) {
      var busy = busy("the estimated read wait exceeds the request's busy threshold");
      answer.send(reader.refused(ErrorMapper.regionError(busy)));
      return;
    }
    var hold = admission.hold();
    if (!hold.tryAdd(bytes + Admission.OVERHEAD_BYTES)) {
      answer.send(reader.refused(ErrorMapper.regionError(hold.busy())));
      return;
    }
    long begun = clock.monotonicNanos();
    var address = reader.address(context);
    boolean queued =
        pool.tryExecute(
            load.queued(() -> {
              if (address.stages() != null) {
                address.stages().begun();
              }
              if (isOverdue(context, begun)) {
                finish(reader.refused(ErrorMapper.deadlineExceeded()), hold, answer);
              } else {
                kv.read(address, outcome -> answer(outcome, reader, hold, answer));
              }
            }));
    if (!queued) {
      load.notQueued();
      var busy = busy("the read pool's queue is full");
      finish(reader.refused(ErrorMapper.regionError(busy)), hold, answer);
    }
  }

  private RegionError busy(String reason) {
    long wait = load.estimatedWaitMillis();
    return new RegionError.ServerBusy(
        reason, Math.clamp(wait, BACKOFF_MILLIS_MIN, BACKOFF_MILLIS_MAX), wait);
  }

  private static <R> void answer(
      ReadOutcome outcome, Reader<R> reader, Hold hold, Answer<R> answer) {
    try (hold) {
      answer.send(
          switch (outcome) {
            case ReadOutcome.Refused(var error) -> reader.refused(error);
            case ReadOutcome.Granted(var view) -> {
              R response = reader.read(view, hold);
              // After the read: removing a replica deletes files under open snapshots too.
              var removed = view.confirm();
              yield removed == null ? response : reader.refused(removed);
            }
          });
    }
  }

  private static <R> void finish(R response, Hold hold, Answer<R> answer) {
    try (hold) {
      answer.send(response);
    }
  }

  /// The bytes read for a point lookup; 0 if the key was not found.
  public static long bytes(byte[] key, byte @Nullable [] stored) {
    return stored == null ? 0 : (long) key.length + stored.length;
  }

  private boolean isOverdue(Context context, long begunNanos) {
    long limitMillis = context.getMaxExecutionDurationMs();
    return limitMillis > 0 && clock.monotonicNanos() - begunNanos > saturatedNanos(limitMillis);
  }

  private static long saturatedNanos(long millis) {
    return millis > Long.MAX_VALUE / NANOS_PER_MILLI ? Long.MAX_VALUE : millis * NANOS_PER_MILLI;
  }
}
