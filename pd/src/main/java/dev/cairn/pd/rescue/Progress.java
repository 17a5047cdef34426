package dev.cairn.pd.rescue;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The progress of an unsafe recovery or of its dry run.
///
/// @param lost the failed stores
/// @param awaited the surviving stores that have not reported their peers yet
/// @param plan the remaining work as of the last complete round of reports; null before the first
/// @param done a description of each Region recovered so far
public record Progress(
    State state, Set<Long> lost, Set<Long> awaited, @Nullable RescuePlan plan, List<String> done) {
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

  public Progress {
    lost = Set.copyOf(lost);
    awaited = Set.copyOf(awaited);
    done = List.copyOf(done);
  }
}
