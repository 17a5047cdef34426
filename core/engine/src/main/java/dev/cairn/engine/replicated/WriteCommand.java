package dev.cairn.engine.replicated;

import dev.cairn.engine.ColumnFamily;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An atomic write to one Region.
public sealed interface WriteCommand {
  /// Whether the command may increase the amount of data.
  boolean addsData();

  /// Applies mutations in order.
  ///
  /// @param flashback the start timestamp of the flashback that they belong to, normally 0
  record Mutate(List<Mutation> mutations, long flashback) implements WriteCommand {
    public Mutate {
      mutations = List.copyOf(mutations);
    }

    /// Creates a write that is not part of a flashback.
    public Mutate(List<Mutation> mutations) {
      this(mutations, 0);
    }

    @Override
    public boolean addsData() {
      for (var mutation : mutations) {
        if (mutation instanceof Mutation.Put) {
          return true;
        }
      }
      return false;
    }
  }

  /// Deletes old versions. Every replica records `safePoints` before it applies the deletions, so
  /// none serves a read that would miss them. Needs format level 2.
  record CollectGarbage(GcSafePoints safePoints, Mutate deletions) implements WriteCommand {
    @Override
    public boolean addsData() {
      return false;
    }
  }

  /// Prepares or finishes the flashback of `startTs`. In between, only its own writes are accepted.
  /// Both steps are idempotent, and a new flashback replaces one in progress.
  record Flashback(long startTs, boolean begins) implements WriteCommand {
    @Override
    public boolean addsData() {
      return false;
    }
  }

  /// Sets `key` to `value` if its current value is `expected` (null means absent). The comparison
  /// happens at apply time, so no other write of any kind can intervene.
  ///
  /// @param expected the user's value, without the metadata of `format`
  /// @param value the encoded value to store
  /// @param format the encoding of stored values
  /// @param nowSeconds the time for the expiry check, fixed so that all replicas agree
  @SuppressWarnings("ArrayRecordComponent") // only copied into a log entry, never compared
  record CompareAndSwap(
      ColumnFamily family,
      byte[] key,
      byte @Nullable [] expected,
      byte[] value,
      RawFormat format,
      long nowSeconds)
      implements WriteCommand {
    /// For values in [RawFormat#V1].
    public CompareAndSwap(
        ColumnFamily family, byte[] key, byte @Nullable [] expected, byte[] value) {
      this(family, key, expected, value, RawFormat.V1, 0);
    }

    @Override
    public boolean addsData() {
      return true;
    }
  }

  /// Deletes those of `keys` that have expired by `nowSeconds`. The check happens at apply time, so
  /// a value written in the meantime is kept.
  record DeleteExpired(ColumnFamily family, List<byte[]> keys, RawFormat format, long nowSeconds)
      implements WriteCommand {
    public DeleteExpired {
      keys = List.copyOf(keys);
    }

    @Override
    public boolean addsData() {
      return false;
    }
  }

  /// Applies `changes` and stores `receipts` if the data of `reads` is unchanged at apply time. The
  /// outcome is [WriteOutcome.Swapped], without a previous value. Needs format level 3.
  record Guarded(ReadSet reads, Mutate changes, List<Receipt> receipts) implements WriteCommand {
    public Guarded {
      receipts = List.copyOf(receipts);
    }

    @Override
    public boolean addsData() {
      return changes.addsData();
    }
  }
}
