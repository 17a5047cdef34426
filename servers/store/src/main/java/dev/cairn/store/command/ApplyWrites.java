package dev.cairn.store.command;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.store.command.WriteCodec.ConditionalWrite;
import dev.cairn.store.region.DataKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    };
  }

  /// What an applied write changed, with client keys. The deletion of expired pairs is left out,
  /// since it changes nothing that a client can see.
  public static List<Mutation> changes(ByteBuffer write, WriteOutcome outcome) {
    if (!WriteCodec.isConditional(write)) {
      return WriteCodec.decodeMutations(write);
    }
    return outcome instanceof WriteOutcome.Swapped(var swapped, _)
            && swapped
            && WriteCodec.decodeConditional(write) instanceof ConditionalWrite.Swap swap
        ? List.of(new Mutation.Put(swap.family(), DataKeys.decode(swap.key()), swap.value()))
        : List.of();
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
    byte[] @Nullable [] stored;
    try {
      stored = context.engine().getAll(expire.family(), expire.keys());
    } catch (CorruptDataException _) {
      // Expired pairs are invisible whether or not they are deleted.
      return WriteOutcome.Applied.INSTANCE;
    }
    for (int i = 0; i < stored.length; i++) {
      byte[] value = stored[i];
      if (value != null && !expire.format().isLive(value, expire.nowSeconds())) {
        context.batch().delete(expire.family(), expire.keys().get(i));
      }
    }
    return WriteOutcome.Applied.INSTANCE;
  }
}
