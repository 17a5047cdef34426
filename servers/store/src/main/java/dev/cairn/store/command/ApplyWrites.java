package dev.cairn.store.command;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.store.command.WriteCodec.ConditionalWrite;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.DataReads;
import dev.cairn.store.region.StoredReceipts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Applies clients' writes.
public final class ApplyWrites {
  private ApplyWrites() {}

  /// Stages one encoded write and returns its outcome, which holds once the batch is written. A
  /// conditional write needs an empty batch, because it must see all earlier writes.
  public static WriteOutcome apply(ByteBuffer write, ApplyContext context) {
    if (!WriteCodec.isConditional(write)) {
      WriteCodec.applyMutations(write, context.batch());
      return WriteOutcome.Applied.INSTANCE;
    }
    Invariant.check(
        context.batch().count() == 0, "conditional write applied with a non-empty batch");
    return switch (WriteCodec.decodeConditional(write)) {
      case ConditionalWrite.Swap swap -> compareAndSwap(swap, context);
      case ConditionalWrite.Expire expire -> expire(expire, context);
      case ConditionalWrite.Guarded guarded -> applyGuarded(guarded, context);
    };
  }

  /// What an applied write changed, with client keys. The deletion of expired pairs is left out,
  /// since it changes nothing that a client can see.
  public static List<Mutation> changes(ByteBuffer write, WriteOutcome outcome) {
    if (!WriteCodec.isConditional(write)) {
      return WriteCodec.decodeMutations(write);
    }
    if (!(outcome instanceof WriteOutcome.Swapped(var swapped, _) && swapped)) {
      return List.of();
    }
    return switch (WriteCodec.decodeConditional(write)) {
      case ConditionalWrite.Swap swap ->
          List.of(new Mutation.Put(swap.family(), DataKeys.decode(swap.key()), swap.value()));
      case ConditionalWrite.Guarded guarded -> WriteCodec.decodeMutations(guarded.changes());
      case ConditionalWrite.Expire _ -> List.of();
    };
  }

  /// The receipts that an applied write stored.
  public static List<Receipt> receipts(ByteBuffer write, WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Swapped(var swapped, _)
            && swapped
            && WriteCodec.decodeConditional(write) instanceof ConditionalWrite.Guarded guarded
        ? guarded.receipts()
        : List.of();
  }

  private static WriteOutcome applyGuarded(ConditionalWrite.Guarded write, ApplyContext context) {
    boolean isUnchanged = write.reads().isUnchangedIn(new DataReads(context.engine()));
    if (isUnchanged) {
      StoredReceipts.stage(write.receipts(), context.engine(), context.batch());
      WriteCodec.applyMutations(write.changes(), context.batch());
    }
    return new WriteOutcome.Swapped(isUnchanged, null);
  }

  private static WriteOutcome compareAndSwap(ConditionalWrite.Swap swap, ApplyContext context) {
    byte[] stored = context.engine().get(swap.family(), swap.key());
    byte[] previous =
        stored != null && swap.format().isLive(stored, swap.nowSeconds())
            ? swap.format().value(stored)
            : null;
    boolean matches = Arrays.equals(previous, swap.expected());
    if (matches) {
      context.batch().put(swap.family(), swap.key(), swap.value());
    }
    return new WriteOutcome.Swapped(matches, previous);
  }

  private static WriteOutcome expire(ConditionalWrite.Expire expire, ApplyContext context) {
    // One value at a time, since the entry's size says nothing about theirs.
    var expired = new ArrayList<byte[]>();
    try {
      for (byte[] key : expire.keys()) {
        byte[] value = context.engine().get(expire.family(), key);
        if (value != null && !expire.format().isLive(value, expire.nowSeconds())) {
          expired.add(key);
        }
      }
    } catch (CorruptDataException _) {
      // Expired pairs are invisible whether or not they are deleted.
      return WriteOutcome.Applied.INSTANCE;
    }
    expired.forEach(key -> context.batch().delete(expire.family(), key));
    return WriteOutcome.Applied.INSTANCE;
  }
}
