package dev.cairn.server.raw;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.server.handler.RegionRequests;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What remains of a raw write when it leaves the data of transactions alone. A deletion skips it,
/// as it does any missing key. A write that would change it is rejected.
sealed interface RawOnlyPlan {
  /// See [RawWriteResult] for `resumeAfter`.
  record Write(WriteCommand command, @Nullable Key resumeAfter) implements RawOnlyPlan {}

  /// There is nothing to write.
  record Finished(RawWriteResult result) implements RawOnlyPlan {}

  /// Whether a command could change such data, judging by its keys alone.
  static boolean isNeeded(WriteCommand command) {
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        if (mutation instanceof Mutation.DeleteRange
            || mayCollide(mutation.family(), mutation.firstKey())) {
          return true;
        }
      }
    }
    return command instanceof WriteCommand.CompareAndSwap swap
        && mayCollide(swap.family(), swap.key());
  }

  private static boolean mayCollide(ColumnFamily family, byte[] key) {
    return family == ColumnFamily.DEFAULT
        ? TxnValues.mayContain(key)
        : TxnValues.isReserved(family, key);
  }

  /// Plans a command for which [#isNeeded] holds. A range deletion must be its only mutation.
  static RawOnlyPlan of(WriteCommand command, RegionView view, Reads snapshot, long entryBytesMax) {
    var plan = unconfirmed(command, view, snapshot, entryBytesMax);
    var changed = view.confirm();
    return changed == null ? plan : refused(changed);
  }

  private static RawOnlyPlan unconfirmed(
      WriteCommand command, RegionView view, Reads snapshot, long entryBytesMax) {
    var region = view.region();
    if (command instanceof WriteCommand.Mutate(var mutations, _)) {
      for (var mutation : mutations) {
        var outside = RegionRequests.checkKeyInRegion(region, mutation.firstKey());
        if (outside != null) {
          return refused(outside);
        }
      }
      return mutations.getFirst() instanceof Mutation.DeleteRange deletion
          ? ofRange(deletion, view, snapshot, entryBytesMax)
          : ofKeys(mutations, region, snapshot);
    }
    return command instanceof WriteCommand.CompareAndSwap swap
            && (swap.family() != ColumnFamily.DEFAULT || TxnValues.contains(snapshot, swap.key()))
        ? rejected(swap.family(), swap.key())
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
      Mutation.DeleteRange deletion, RegionView view, Reads snapshot, long entryBytesMax) {
    var region = view.region();
    var end = deletion.end().length == 0 ? region.range().end() : Key.of(deletion.end());
    var range = new KeyRange(Key.of(deletion.start()), end);
    if (!region.range().contains(range)) {
      return refused(new RegionError.KeyNotInRegion(end, region));
    }
    if (deletion.family() != ColumnFamily.DEFAULT) {
      return RangeDeletionPlanner.planAmongRecords(
          snapshot, deletion.family(), range, entryBytesMax);
    }
    try (var planner = new RangeDeletionPlanner(snapshot, range, view.tracksWrites())) {
      return planner.plan(entryBytesMax);
    }
  }

  /// A put that changes nothing passes, since raw exports of release 0.4 contain such values and
  /// must still import into their own cluster.
  private static RawOnlyPlan ofKeys(List<Mutation> mutations, Region region, Reads snapshot) {
    var raw = new ArrayList<Mutation>();
    try (var txnValues = new TxnValues(snapshot, region.range())) {
      for (var mutation : mutations) {
        var family = mutation.family();
        byte[] key = mutation.firstKey();
        if (mutation instanceof Mutation.Put && TxnValues.isReserved(family, key)) {
          return rejected(family, key);
        } else if (!txnValues.contains(family, key)) {
          raw.add(mutation);
        } else if (mutation instanceof Mutation.Put put
            && !Arrays.equals(put.value(), snapshot.get(family, key))) {
          return rejected(family, key);
        }
      }
    }
    return writing(raw, null);
  }

  private static RawOnlyPlan rejected(ColumnFamily family, byte[] key) {
    var cause =
        family == ColumnFamily.DEFAULT
            ? "holds the value of a transaction"
            : "is reserved for transactions in the column family " + family.familyName();
    return new Finished(
        RawWriteResult.rejected("the raw key " + Key.of(key) + " " + cause + "; use another key"));
  }
}
