package dev.cairn.mvcc.history;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.ForwardingKv;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Records a break around each write that adds or deletes versions. Transactions and GC must not
/// write through it. Thread-safe.
///
/// Unless PD fails, a write is acknowledged after its break has ended, so that its client can then
/// start a watch.
public record BreakRecordingKv(ReplicatedKv kv, BreakRecorder recorder, PairClassifier classifier)
    implements ForwardingKv {

  /// The versions that a write changes.
  ///
  /// @param commitTs the lowest of those that it adds; 0 if it deletes any
  private record Extent(KeyRange range, long commitTs) {
    Cause cause() {
      return commitTs == 0 ? Cause.RANGE_DELETION : Cause.IMPORT;
    }
  }

  @Override
  public void write(RegionContext context, WriteCommand command, WriteListener listener) {
    var extent = command instanceof WriteCommand.Mutate(var mutations, _) ? of(mutations) : null;
    if (extent == null) {
      kv.write(context, command, listener);
    } else {
      run(extent, done -> kv.write(context, command, done), listener);
    }
  }

  @Override
  public void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    var extent = of(pairs);
    if (extent == null) {
      kv.ingest(context, pairs, listener);
    } else {
      run(extent, done -> kv.ingest(context, pairs, done), listener);
    }
  }

  /// Runs a `write` to [#kv] that deletes the versions in `range`, and leaves it to `listener` to
  /// end its break.
  public void deleteRange(
      KeyRange range, Consumer<WriteListener> write, BreakRecorder.Listener listener) {
    recorder.run(Cause.RANGE_DELETION, range, 0, change(write), listener);
  }

  /// The same for `destroy`, which deletes `range` from this store's Regions.
  public void destroyRange(
      KeyRange range,
      BiConsumer<KeyRange, Consumer<@Nullable RegionError>> destroy,
      BreakRecorder.Listener listener) {
    recorder.run(Cause.RANGE_DESTRUCTION, range, 0, done -> destroy.accept(range, done), listener);
  }

  private void run(Extent extent, Consumer<WriteListener> write, WriteListener listener) {
    recorder.run(
        extent.cause(),
        extent.range,
        extent.commitTs,
        change(write),
        (error, open) -> {
          var _ = open.end(0).thenRun(() -> listener.accept(outcome(error)));
        });
  }

  private static BreakRecorder.Change change(Consumer<WriteListener> write) {
    return done ->
        write.accept(outcome ->
            done.accept(outcome instanceof WriteOutcome.Refused(var error) ? error : null));
  }

  /// The outcome of mutations that have ended with `error`, or without one.
  public static WriteOutcome outcome(@Nullable RegionError error) {
    return error == null ? WriteOutcome.Applied.INSTANCE : new WriteOutcome.Refused(error);
  }

  /// The range whose versions a mutation deletes; null if there is none, or it is empty.
  public static @Nullable KeyRange deletedRange(Mutation mutation) {
    return mutation instanceof Mutation.DeleteRange(var family, var start, var end)
            && family == ColumnFamily.WRITE
            && (end.length == 0 || Arrays.compareUnsigned(start, end) < 0)
        ? new KeyRange(Key.of(start), Key.of(end))
        : null;
  }

  private @Nullable Extent of(List<? extends Mutation> mutations) {
    byte[] first = null;
    byte[] last = null;
    long commitTs = Long.MAX_VALUE;
    for (var mutation : mutations) {
      var deleted = deletedRange(mutation);
      if (deleted != null) {
        return new Extent(deleted, 0);
      }
      byte[] version = versionKey(mutation);
      if (version != null) {
        first = first == null || Arrays.compareUnsigned(version, first) < 0 ? version : first;
        last = last == null || Arrays.compareUnsigned(version, last) > 0 ? version : last;
        commitTs =
            mutation instanceof Mutation.Put
                ? Math.min(commitTs, Math.max(1, StoredKeys.timestamp(version)))
                : 0;
      }
    }
    return first == null || last == null
        ? null
        : new Extent(new KeyRange(StoredKeys.key(first), StoredKeys.key(last).next()), commitTs);
  }

  private byte @Nullable [] versionKey(Mutation mutation) {
    byte[] key =
        switch (mutation) {
          case Mutation.Put put when put.family() == ColumnFamily.WRITE -> put.key();
          case Mutation.Delete delete when delete.family() == ColumnFamily.WRITE -> delete.key();
          default -> null;
        };
    return key != null && key.length > Long.BYTES && classifier.hasTxnShape(ColumnFamily.WRITE, key)
        ? key
        : null;
  }
}
