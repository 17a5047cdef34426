package dev.cairn.server.raw;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.server.handler.RegionRequests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What remains of a raw write when it leaves the values of transactions alone. A deletion skips
/// them, as it does any missing key. A write that would change one is rejected.
sealed interface RawOnlyPlan {
  /// See [RawWriteResult] for `resumeAfter`.
  record Write(WriteCommand command, @Nullable Key resumeAfter) implements RawOnlyPlan {}

  /// There is nothing to write.
  record Finished(RawWriteResult result) implements RawOnlyPlan {}

  /// Whether a command could change such a value, judging by its keys alone.
  static boolean isNeeded(WriteCommand command) {
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        if (mutation.family() == ColumnFamily.DEFAULT
            && (mutation instanceof Mutation.DeleteRange
                || TxnValues.mayContain(mutation.firstKey()))) {
          return true;
        }
      }
    }
    return command instanceof WriteCommand.CompareAndSwap swap
        && swap.family() == ColumnFamily.DEFAULT
        && TxnValues.mayContain(swap.key());
  }

  /// Plans a command for which [#isNeeded] holds. A range deletion must be its only mutation.
  static RawOnlyPlan of(WriteCommand command, Region region, Reads snapshot, long entryBytesMax) {
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        var outside = RegionRequests.checkKeyInRegion(region, mutation.firstKey());
        if (outside != null) {
          return refused(outside);
        }
      }
      return mutations.getFirst() instanceof Mutation.DeleteRange deletion
          ? ofRange(deletion, region, snapshot, entryBytesMax)
          : ofKeys(mutations, region, snapshot);
    }
    return command instanceof WriteCommand.CompareAndSwap swap
            && TxnValues.contains(snapshot, swap.key())
        ? rejected(swap.key())
        : new Write(command, null);
  }

  static RawOnlyPlan writing(List<Mutation> mutations, @Nullable Key resumeAfter) {
    return mutations.isEmpty()
        ? new Finished(new RawWriteResult(WriteOutcome.Applied.INSTANCE, null, resumeAfter))
        : new Write(new WriteCommand.Mutate(mutations), resumeAfter);
  }

  static RawOnlyPlan refused(RegionError error) {
    return new Finished(RawWriteResult.refused(error));
  }

  private static RawOnlyPlan ofRange(
      Mutation.DeleteRange deletion, Region region, Reads snapshot, long entryBytesMax) {
    var end = deletion.end().length == 0 ? region.range().end() : Key.of(deletion.end());
    var range = new KeyRange(Key.of(deletion.start()), end);
    if (!region.range().contains(range)) {
      return refused(new RegionError.KeyNotInRegion(end, region));
    }
    try (var planner = new RangeDeletionPlanner(snapshot, range)) {
      return planner.plan(entryBytesMax);
    }
  }

  /// A put that changes nothing passes, since raw exports of release 0.4 contain such values and
  /// must still import into their own cluster.
  private static RawOnlyPlan ofKeys(List<Mutation> mutations, Region region, Reads snapshot) {
    var raw = new ArrayList<Mutation>();
    try (var txnValues = new TxnValues(snapshot, region.range())) {
      for (var mutation : mutations) {
        if (!txnValues.contains(mutation.firstKey())) {
          raw.add(mutation);
        } else if (mutation instanceof Mutation.Put(var family, var key, var value)
            && !Arrays.equals(value, snapshot.get(family, key))) {
          return rejected(key);
        }
      }
    }
    return writing(raw, null);
  }

  private static RawOnlyPlan rejected(byte[] key) {
    return new Finished(
        RawWriteResult.rejected(
            "the raw key " + Key.of(key) + " holds the value of a transaction; use another key"));
  }
}
