package dev.cairn.store.message;

import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.replicated.RegionView;
import java.util.List;

/// Receives a snapshot of a Region and then every write that this store's peer applies to it.
///
/// The stream ends when the Region splits or merges, or when the peer installs a snapshot or is
/// destroyed. A [RegionObserver] is told of that afterwards. The stream is complete as long as the
/// starting view still confirms and the Region still has that view's epoch version.
///
/// Thread: the peer's apply worker, which must not be blocked; during an ingest, the thread that it
/// waits for.
public interface ApplyObserver {
  /// Called right before [#onStart]. A subscriber that has observed the entry at `index` or a later
  /// one, on any replica and in this epoch version, has missed no write that the snapshot has.
  default void onLastWrite(long index) {}

  /// Called once, before any entry, unless the observer is rejected.
  ///
  /// @param view tells through [RegionView#confirm] whether reads of `snapshot` were valid
  /// @param snapshot the data as of log index `appliedIndex`; the observer must close it
  void onStart(RegionView view, long appliedIndex, Snapshot snapshot);

  /// Called instead of [#onStart] if the peer is absent, has no data or is changing. Any thread.
  void onRejected();

  /// Called for each committed entry with writes, before they become readable. For an ingest it is
  /// called several times with the same index and different keys.
  ///
  /// @param writes the mutations of each write in the entry, with client keys
  /// @param reads has all writes that were acknowledged before this entry was proposed
  void onEntry(long index, List<List<Mutation>> writes, Reads reads);

  /// Called before [#onEntry] with the receipts that one of its writes stores.
  default void onReceipts(List<Receipt> receipts) {}

  /// Once this returns false, the observer is detached.
  boolean isActive();
}
