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

/// Runs reads so that no event loop waits for them: reads of several keys on the read pool, reads
/// of one key in place if they hit the cache and on the disk pool if not.
///
/// @param kv whom the Region is asked of
/// @param diskPool for single keys that miss the cache
/// @param pool for reads of several keys
/// @param load how busy it is
/// @param admission for the memory that they take
/// @param clock for those that are not to last long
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

  /// How an operation answers: with what it read, or with a region error.
  public interface Reader<R> {
    /// Whom to ask.
    default RegionContext address(Context context) {
      return Checks.address(context);
    }

    /// Reads; what it finds is to be added to `hold` as it is found.
    R read(RegionView view, Hold hold);

    /// The answer that says no more than `error`.
    R refused(Error error);

    /// The answer if the Region cannot be read.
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
              new RegionError.ServerBusy("too many reads wait for the disk", BACKOFF_MILLIS_MIN));
    }
    answer.send(response);
  }

  /// Runs `reader` on the pool, once the Region lets it. `bytes` is the size of the request.
  public <R> void read(Context context, long bytes, Reader<R> reader, Answer<R> answer) {
    var redirect = kv.redirect(context.getRegionId());
    if (redirect != null) {
      answer.send(reader.refused(redirect));
      return;
    }
    long threshold = context.getBusyThresholdMs();
    if (threshold > 0 && load.estimatedWaitMillis() > threshold) {
      var busy = busy("reads wait longer than the request wants to");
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

  /// How much was read to find `stored` under `key`, or nothing.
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
