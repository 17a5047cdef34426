package dev.cairn.server.feature.fence;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import kvproto.cairnpb.FenceInfo;
import kvproto.cairnpb.FenceSet;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Judges writes by the store's fences, and counts the running ones by the revision that admitted
/// them. Without a fence a write costs a few atomic operations and no lock. Thread-safe.
final class FenceGuard implements WriteGuard {
  private static final long STARTING_BACKOFF_MILLIS = 50;

  private final boolean hasKeyspaces;
  private final LongFunction<@Nullable RegionError> redirect;
  private final Runnable onRefusal;

  /// The replaced generations that may have running writes, oldest first. Guarded by `this`.
  private final ArrayDeque<Generation> replaced = new ArrayDeque<>();

  /// Null until PD has answered.
  private volatile @Nullable Generation current;

  /// Null until PD has answered, or has failed to.
  private volatile @Nullable CutOvers cutOvers;

  /// One revision of the fences, and the writes that it has admitted.
  private static final class Generation {
    private final FenceSet fences;
    private final AtomicInteger running = new AtomicInteger();

    Generation(FenceSet fences) {
      this.fences = fences;
    }

    Admitted permit() {
      var isReleased = new AtomicBoolean();
      return new Admitted(() -> {
        if (isReleased.compareAndSet(false, true)) {
          running.decrementAndGet();
        }
      });
    }
  }

  /// @param redirect the error that sends a request for a Region to another store, if any
  FenceGuard(
      boolean hasKeyspaces, LongFunction<@Nullable RegionError> redirect, Runnable onRefusal) {
    this.hasKeyspaces = hasKeyspaces;
    this.redirect = redirect;
    this.onRefusal = onRefusal;
  }

  /// Judges all later writes by `fences`, unless it has that revision or a higher one.
  synchronized void enforce(FenceSet fences) {
    var previous = current;
    if (previous == null) {
      current = new Generation(fences);
    } else if (previous.fences.getRevision() < fences.getRevision()) {
      forgetFinished();
      current = new Generation(fences);
      replaced.add(previous);
    }
    cutOvers = CutOvers.of(fences(), hasKeyspaces);
  }

  /// Judges reads by the store's own copy for as long as PD has not answered.
  synchronized void enforceForReads(FenceSet saved) {
    if (current == null) {
      cutOvers = CutOvers.of(saved, hasKeyspaces);
    }
  }

  /// Null while the store cannot tell which reads to serve.
  @Nullable CutOvers cutOvers() {
    return cutOvers;
  }

  @Override
  public @Nullable CutOver findCutOver(WrittenKeys keys) {
    var known = cutOvers;
    return known == null ? null : known.find(keys);
  }

  boolean isReady() {
    return current != null;
  }

  /// The fences by which new writes are judged.
  FenceSet fences() {
    var generation = current;
    return generation == null ? FenceSet.getDefaultInstance() : generation.fences;
  }

  /// No running or later write is admitted by a lower revision than this.
  synchronized long enforcedRevision() {
    forgetFinished();
    return (replaced.isEmpty() ? fences() : replaced.getFirst().fences).getRevision();
  }

  private void forgetFinished() {
    replaced.removeIf(generation -> generation.running.get() == 0);
  }

  @Override
  public Verdict admit(Context context, WrittenKeys keys) {
    while (true) {
      var generation = current;
      if (generation == null) {
        return new NotReady(startingError(context));
      }
      var refusal = refusal(generation.fences, context.getCairnFenceToken(), keys);
      if (refusal != null) {
        onRefusal.run();
        return new Refused("write fence: the request had no effect, because " + refusal);
      }
      // Counting comes first: either this thread sees the next generation, or the thread that has
      // set
      // it sees the count.
      generation.running.incrementAndGet();
      if (generation == current) {
        return generation.permit();
      }
      generation.running.decrementAndGet();
    }
  }

  @Override
  public <Q extends Message, R extends Message> Rpc.Bound<Q, R> protect(Rpc.Bound<Q, R> row) {
    return FencedReads.protect(FencedRpcs.protect(row, this), this);
  }

  /// A token is valid only under its fence. A replicator that was paused during a cut-over would
  /// otherwise overwrite the keys of the new primary.
  private @Nullable String refusal(FenceSet fences, long token, WrittenKeys keys) {
    boolean isFenced = false;
    for (int i = 0; i < fences.getFencesCount(); i++) {
      var fence = fences.getFences(i);
      if (!fence.hasKeyspaceId() || (hasKeyspaces && keys.touches(fence.getKeyspaceId()))) {
        if (token == 0 || token != fence.getToken()) {
          return describe(fence);
        }
        isFenced = true;
      }
    }
    return token == 0 || isFenced ? null : "the fence that its token was for has been removed";
  }

  RegionError startingError(Context context) {
    var elsewhere = redirect.apply(context.getRegionId());
    return elsewhere != null
        ? elsewhere
        : new RegionError.ServerBusy(
            "this store has not loaded the write fences from PD yet", STARTING_BACKOFF_MILLIS);
  }

  static String subject(FenceInfo fence) {
    return fence.hasKeyspaceId() ? "keyspace " + fence.getKeyspaceId() : "this cluster";
  }

  private static String describe(FenceInfo fence) {
    var explanation =
        fence.getReason() == FenceInfo.Reason.STANDBY
            ? " is a standby; write to its primary, or cut over with `cairn replicate`"
            : " has been cut over, or a cut-over is running; write to the new primary";
    return subject(fence) + explanation;
  }
}
