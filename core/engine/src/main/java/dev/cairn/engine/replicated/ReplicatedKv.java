package dev.cairn.engine.replicated;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replicated reads and writes, each addressed to one Region. Thread-safe; no call blocks.
///
/// For compatibility, requests are checked in this order: store, Region, leadership, peer, term,
/// epoch, keys, size, load.
public interface ReplicatedKv {
  /// Replicates and applies a command. `listener` is called exactly once: on the caller's thread if
  /// the command is rejected immediately, otherwise on a store thread, which it must not block.
  void write(RegionContext context, WriteCommand command, WriteListener listener);

  /// Whether [#ingest] uses files, so that it is not limited by the size of a log entry.
  default boolean ingestsFiles() {
    return false;
  }

  /// The maximum size of a log entry, which also limits each pair of an ingest.
  default long entryBytesMax() {
    return Long.MAX_VALUE;
  }

  /// Writes many pairs, like [#write], but as sorted files that bypass the Raft log and the
  /// memtables. Of two with the same key, the later one wins. The column families become visible
  /// one after another, `write` last. Without [#ingestsFiles] it is an ordinary write.
  default void ingest(RegionContext context, List<Mutation.Put> pairs, WriteListener listener) {
    write(context, new WriteCommand.Mutate(List.copyOf(pairs)), listener);
  }

  /// Requests a linearizable read, which sees every write acknowledged before this call. `callback`
  /// is called exactly once: on the caller's thread for a lease read or an immediate rejection,
  /// otherwise on the store's read pool after a read index round. A stale read ([ReadFrom.Stale])
  /// sees the data at its timestamp and completes immediately.
  void read(RegionContext context, Consumer<ReadOutcome> callback);

  /// The error for any request to a Region that this store redirects to other stores because of its
  /// disk or because it is starting, or null. Call it before queueing a request behind work that
  /// may be stuck on that disk, and before rejecting one for the format level.
  default @Nullable RegionError redirect(long region) {
    return null;
  }
}
