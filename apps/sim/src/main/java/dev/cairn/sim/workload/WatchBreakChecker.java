package dev.cairn.sim.workload;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.sim.node.SimBreaks;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.Map;
import java.util.stream.Stream;

/// Checks that one watch fails at every break in history that it has missed, and at no other time.
///
/// Used by the watch's fiber.
final class WatchBreakChecker {
  private static final String MUST_FAIL = "a watch does not pass a break that it has missed";
  private static final String MAY_FAIL = "a watch fails only at a break, and names its cause";
  private static final Map<String, Cause> CAUSES =
      Map.of(
          "deleted with its history", Cause.RANGE_DELETION,
          "destroyed with UnsafeDestroyRange", Cause.RANGE_DESTRUCTION,
          "keys were imported", Cause.IMPORT);

  private final Workload.Client client;
  private final SimTxnCluster cluster;
  private final SimBreaks breaks;
  private final KeyRange range;
  private long snapshotTs;
  private long snapshotNanos = Long.MAX_VALUE;

  /// What the watch has missed since its snapshot, or empty.
  private String missed = "";

  /// Allocated after the missed change; 0 if there is none, or PD has not answered yet.
  private long limitTs;

  WatchBreakChecker(Workload.Client client, KeyRange range) {
    this.client = client;
    this.cluster = new SimTxnCluster(client, false);
    this.breaks = client.cluster().breaks();
    this.range = range;
  }

  /// The watch has just read its snapshot.
  void onSnapshot(long timestamp) {
    snapshotTs = timestamp;
    snapshotNanos = client.cluster().world().now();
  }

  /// Whether the watch has yet to fail.
  boolean expectsFailure() {
    return !missed.isEmpty();
  }

  /// A scan at the checkpoint differs from the replay in keys that breaks change. That is right
  /// only if a break has changed the past, at which the watch is going to fail.
  void onDifference(String description) {
    missed = expectsFailure() ? missed : description;
  }

  /// Call it whenever the checkpoint may have advanced.
  void check(long checkpoint) {
    if (!expectsFailure()) {
      missed =
          overlapping()
              .filter(change -> change.wasMadeAfter(snapshotNanos))
              .map(SimBreaks.Change::info)
              .filter(info -> info.commitTs() <= snapshotTs)
              .map(info -> info.cause() + " of " + info.range())
              .findFirst()
              .orElse("");
    }
    if (expectsFailure() && limitTs == 0) {
      limitTs = cluster.timestamp().orElse(0);
    }
    if (limitTs != 0 && checkpoint >= limitTs) {
      client
          .cluster()
          .reportViolation(MUST_FAIL, "at checkpoint " + checkpoint + ", it lacks " + missed);
    }
  }

  /// The watch has failed, and starts again with a snapshot.
  ///
  /// @param isResumed whether it has failed before it advanced from a saved checkpoint
  void onFailure(String message, long checkpoint, boolean isResumed) {
    boolean hasReason =
        CAUSES.entrySet().stream()
            .filter(named -> message.contains(named.getKey()))
            .anyMatch(named ->
                overlapping()
                    .anyMatch(change ->
                        change.info().cause() == named.getValue() && change.mayFollow(checkpoint)));
    if (!hasReason
        || !range.overlaps(SimBreaks.storedRange(breaks.prefix(), breaks.prefix() + "~"))) {
      client.cluster().reportViolation(MAY_FAIL, "at checkpoint " + checkpoint + ": " + message);
    }
    var text = (isResumed ? "a resumed watch fails: " : "a running watch fails: ") + message;
    client.cluster().trace().event(client.machine().name(), Kind.ORDER, 0, 0, text);
    snapshotNanos = Long.MAX_VALUE;
    missed = "";
    limitTs = 0;
  }

  private Stream<SimBreaks.Change> overlapping() {
    return breaks.changes().stream().filter(change -> change.info().range().overlaps(range));
  }
}
