package dev.cairn.server.handler;

import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.server.admission.MemoryQuota;
import java.util.List;

/// Chooses between an ordinary write and an ingest, and sizes the ingests, which are held in memory
/// until they are applied.
public final class BulkWrites {
  /// Up to this size, an ordinary write costs less than a file, and adds no small file to the
  /// engine.
  public static final int WRITE_BYTES_MAX = 1 << 20;

  /// The memory of a pair besides its key and value.
  public static final int PAIR_OVERHEAD_BYTES = 64;

  /// Below the smallest limit that any store has for a request.
  private static final long BYTES_MAX = 20 << 20;

  /// Lets five ingests share the quota, which charges each three times its size.
  private static final int QUOTA_SHARES = 16;

  private BulkWrites() {}

  /// The size to aim for; 0 if the store cannot ingest files.
  public static long ingestBytes(ReplicatedKv kv, MemoryQuota quota) {
    return kv.ingestsFiles()
        ? Math.clamp(quota.bytesMax() / QUOTA_SHARES, 2L * WRITE_BYTES_MAX, BYTES_MAX)
        : 0;
  }

  /// Writes mutations, as files if all are puts, and that is wanted or a log entry cannot hold
  /// them.
  public static void write(
      ReplicatedKv kv,
      RegionContext context,
      List<Mutation> mutations,
      boolean asFiles,
      WriteListener listener) {
    if (areAllPuts(mutations) && (asFiles || sizeOf(mutations) > kv.entryBytesMax())) {
      kv.ingest(context, mutations.stream().map(Mutation.Put.class::cast).toList(), listener);
    } else {
      kv.write(context, new WriteCommand.Mutate(mutations), listener);
    }
  }

  public static boolean areAllPuts(List<Mutation> mutations) {
    return mutations.stream().allMatch(Mutation.Put.class::isInstance);
  }

  /// The memory of the mutations, which exceeds their size in a log entry.
  public static long sizeOf(List<Mutation> change) {
    long bytes = 0;
    for (var mutation : change) {
      bytes += PAIR_OVERHEAD_BYTES + pairBytes(mutation);
    }
    return bytes;
  }

  public static long pairBytes(Mutation mutation) {
    long valueBytes = mutation instanceof Mutation.Put put ? put.value().length : 0;
    return mutation.firstKey().length + valueBytes;
  }
}
