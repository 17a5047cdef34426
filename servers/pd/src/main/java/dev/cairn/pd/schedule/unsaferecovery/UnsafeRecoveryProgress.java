package dev.cairn.pd.schedule.unsaferecovery;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The progress of an unsafe recovery or of its dry run.
///
/// @param failedStores the failed stores
/// @param awaited the surviving stores that have not reported their peers yet
/// @param plan the remaining work as of the last complete round of reports; null before the first
/// @param done a description of each Region recovered so far
public record UnsafeRecoveryProgress(
    State state,
    Set<Long> failedStores,
    Set<Long> awaited,
    @Nullable UnsafeRecoveryPlan plan,
    List<String> done) {
  /// The stage of unsafe recovery.
  public enum State {
    /// No recovery has been requested.
    NONE,
    /// A dry run is in progress; nothing is changed.
    PLANNED,
    /// Regions are being recovered.
    RUNNING,
    /// Recovery has finished. Committed writes may have been lost.
    FINISHED
  }

  public UnsafeRecoveryProgress {
    failedStores = Set.copyOf(failedStores);
    awaited = Set.copyOf(awaited);
    done = List.copyOf(done);
  }
}
