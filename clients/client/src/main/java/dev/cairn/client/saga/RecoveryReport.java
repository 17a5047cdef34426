package dev.cairn.client.saga;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The result of [Coordinator#recover].
///
/// @param resumed the runs that were taken over, as they were left; some may be unfinished
/// @param skipped by run id, why this coordinator cannot resume a run: its definition is not
///   registered, or its record is unreadable
public record RecoveryReport(List<RunStatus> resumed, Map<String, String> skipped) {
  /// Copies the collections.
  public RecoveryReport {
    resumed = List.copyOf(resumed);
    skipped = Collections.unmodifiableMap(new TreeMap<>(skipped));
  }
}
