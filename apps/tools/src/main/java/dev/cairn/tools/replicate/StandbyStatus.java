package dev.cairn.tools.replicate;

import dev.cairn.base.tso.Timestamps;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What an operator is told about a standby. It uses no clock but the standby's timestamps.
final class StandbyStatus {
  static final String KEEP_ADVICE =
      "replicate to a new, empty cluster or keyspace. Do not empty this standby before you have saved it with 'cairn export': if the primary has lost data, it has the only copy";

  /// A replicator writes about once a second, even while it waits.
  static final long SILENCE_MILLIS_MAX = 10_000;

  /// As in the alert StandbyLagging.
  private static final long LAG_MILLIS_MAX = 60_000;

  private final ReplicationState state;
  private final long now;

  /// @param now a timestamp of the standby
  StandbyStatus(ReplicationState state, long now) {
    this.state = state;
    this.now = now;
  }

  ReplicationState state() {
    return state;
  }

  StandbyStatus withGap(String cause) {
    return new StandbyStatus(state.withGap(cause), now);
  }

  /// Whether the standby is consistent and current, and a replicator keeps it so.
  boolean isHealthy() {
    return state.nextKey() == null && !state.isBroken() && problem().isEmpty();
  }

  /// Whether replication may have ended for a reason that only the primary knows.
  boolean needsPrimaryCheck() {
    return state.gap() == null && !hasReplicator();
  }

  boolean hasReplicator() {
    var beat = state.heartbeat();
    return beat != null && !beat.hasFailed() && beat.ageMillis(now) < SILENCE_MILLIS_MAX;
  }

  /// What the replicator has left out.
  List<String> caveats() {
    var coverage = state.coverage();
    return coverage.equals(Coverage.NONE)
        ? List.of("raw keys are not copied, since no replicator of this release has begun to")
        : coverage.caveats();
  }

  /// One line.
  String describe() {
    var beat = state.heartbeat();
    return problem().map(problem -> problem + "; ").orElse("")
        + state.describe()
        + ", lag "
        + (beat == null ? "unknown" : seconds(lagMillis(beat, state.checkpoint())))
        + (beat == null || !hasRawLag()
            ? ""
            : ", raw keys " + seconds(lagMillis(beat, state.coverage().rawCheckpoint())))
        + (beat == null || beat.hasFailed() || beat.obstacle().isEmpty() || state.gap() != null
            ? ""
            : "; waiting: " + beat.obstacle());
  }

  /// What to do about a standby that no replicator can repair.
  Optional<String> advice() {
    if (state.gap() != null) {
      return Optional.of(KEEP_ADVICE);
    }
    return state.difference() == null ? Optional.empty() : Optional.of(Verification.ADVICE);
  }

  /// What is wrong with the replicator.
  private Optional<String> problem() {
    var beat = state.heartbeat();
    if (state.gap() != null) {
      return Optional.empty();
    }
    if (beat == null) {
      return Optional.of("no replicator has reported");
    }
    if (beat.hasFailed()) {
      return Optional.of("the replicator has failed: " + beat.obstacle());
    }
    if (beat.ageMillis(now) >= SILENCE_MILLIS_MAX) {
      return Optional.of("no replicator has reported for " + seconds(beat.ageMillis(now)));
    }
    var coverage = state.coverage();
    if (state.nextKey() == null && state.isCopying()) {
      return Optional.of("copying raw keys");
    }
    if (!coverage.followsRawKeys() && coverage.rawCheckpoint() != 0) {
      return Optional.of(
          "raw keys have stopped at " + ReplicationState.describe(coverage.rawCheckpoint()));
    }
    if (!coverage.omissions().isEmpty()) {
      return Optional.of("incomplete: " + coverage.omissions().getFirst());
    }
    long oldest =
        hasRawLag() ? Math.min(state.checkpoint(), coverage.rawCheckpoint()) : state.checkpoint();
    return lagMillis(beat, oldest) > LAG_MILLIS_MAX ? Optional.of("lagging") : Optional.empty();
  }

  private boolean hasRawLag() {
    return state.gap() == null
        && state.coverage().followsRawKeys()
        && state.coverage().rawCheckpoint() != 0;
  }

  private long lagMillis(Heartbeat beat, long checkpoint) {
    return Timestamps.physicalMillis(beat.primaryNow(now)) - Timestamps.physicalMillis(checkpoint);
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }
}
