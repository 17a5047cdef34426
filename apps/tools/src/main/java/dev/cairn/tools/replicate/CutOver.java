package dev.cairn.tools.replicate;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Ends a replication. It first advances the standby's timestamps past the primary's, since the
/// data holds them as fencing tokens and as the ends of leases.
public final class CutOver {
  /// A lead up to this is waited out, which needs no admin role and leaves no clock skew.
  private static final long WAIT_MAX = Timestamps.ofMillis(5_000);

  /// For what the primary's timestamps may have skipped unseen, as at a change of its PD leader.
  private static final long MARGIN = Timestamps.ofMillis(3_000);

  private static final Duration STEP = Duration.ofMillis(50);

  private final Standby standby;
  private final PdHttpClient pd;
  private final BreakClient breaks;
  private final boolean forcesTimestamp;
  private final Consumer<String> reports;

  /// A finished cut-over.
  ///
  /// @param summary describes the standby's data
  /// @param warnings what the operator still has to know or do
  public record Result(String summary, List<String> warnings) {}

  /// @param pd the standby's, like `breaks`
  /// @param forcesTimestamp whether its timestamps may advance by more than a day
  public CutOver(
      Standby standby,
      PdHttpClient pd,
      BreakClient breaks,
      boolean forcesTimestamp,
      Consumer<String> reports) {
    this.standby = standby;
    this.pd = pd;
    this.breaks = breaks;
    this.forcesTimestamp = forcesTimestamp;
    this.reports = reports;
  }

  /// Cuts over without the primary, whose time it estimates from the last [Heartbeat].
  public Result force() {
    var snapshot = standby.client().txn().snapshot();
    var state = Standby.copiedState(snapshot);
    var beat = state.heartbeat();
    long estimate = beat == null ? state.checkpoint() : beat.primaryNow(snapshot.timestamp());
    var warnings = new ArrayList<String>();
    var last = finish(state, estimate + MARGIN, _ -> {}, warnings::add);
    if (beat == null && !sharesTimestamps(state)) {
      warnings.add(
          "a replicator of release 0.3 does not record the primary's time, so new timestamps are only known to exceed those in the standby's data");
    }
    warnings.add(
        "the primary's commits after %d are left out, and it has the only copy of them. If it returns, save them with 'cairn watch --from %d' before you empty it"
            .formatted(last.checkpoint(), last.checkpoint()));
    if (last.gap() == null) {
      warnings.add(
          "the primary's GC stays held for that until --gc-ttl has passed. To end the hold, run on the primary, with --keyspace for a keyspace that has its own GC: cairn ctl gc remove-barrier "
              + standby.gcHoldId());
    }
    return new Result(last.describe(), warnings);
  }

  /// Returns the standby's last state.
  ///
  /// @param primaryNow a timestamp that all new ones of the standby must exceed
  /// @param check throws if the last state must not be cut over
  ReplicationState finish(
      ReplicationState state,
      long primaryNow,
      Consumer<ReplicationState> check,
      Consumer<String> warnings) {
    boolean advances = !sharesTimestamps(state);
    if (advances) {
      advancePast(primaryNow, "the standby was not cut over");
    }
    boolean isRecorded = recordBreak();
    var last = standby.cutOver(check);
    // A running replicator may have brought later commits meanwhile.
    if (advances) {
      advancePast(
          last.checkpoint(),
          "the standby was cut over, but must get no clients before its timestamps have passed that");
    }
    warnings.accept(
        "start the primary's watches again with a snapshot. The standby cannot recognise the primary's plain timestamps"
            + (isRecorded
                ? " from after now"
                : ", since recording the cut-over needs an admin certificate and a PD of release 0.4"));
    return last;
  }

  /// Returns false if PD cannot, or does not allow it.
  private boolean recordBreak() {
    var keys = standby.client().txn().context().codec().storedRange();
    return PdDenials.orElse(breaks.startHistory(HistoryBreak.Cause.CUT_OVER, keys), false);
  }

  /// Whether the two are keyspaces of one cluster.
  private boolean sharesTimestamps(ReplicationState state) {
    long cluster = standby.client().txn().context().codec().clusterId();
    return state.primary().startsWith(Long.toUnsignedString(cluster) + "-");
  }

  private void advancePast(long timestamp, String consequence) {
    var txn = standby.client().txn();
    long lead = timestamp - txn.timestamp();
    if (lead > WAIT_MAX) {
      reset(timestamp, consequence);
      reports.accept(
          "advanced the standby's timestamps by %d s, past the primary's"
              .formatted(Timestamps.physicalMillis(lead) / 1_000));
    }
    while (txn.timestamp() <= timestamp) {
      txn.context().cluster().pause(STEP);
    }
  }

  private void reset(long timestamp, String consequence) {
    var body = JsonNodeFactory.instance.objectNode();
    body.put("tso", Long.toString(timestamp)).put("force-use-larger", forcesTimestamp);
    try {
      var _ = pd.send("POST", "/admin/reset-ts", body);
    } catch (CairnException e) {
      // PD also refuses a timestamp that has passed since the check.
      if (standby.client().txn().timestamp() <= timestamp) {
        throw new RejectedException(
            "cannot advance the standby's timestamps past the primary's %d (%s): %s; %s. Advancing them needs an admin certificate and, for more than a day, --force-timestamp"
                .formatted(
                    timestamp, Timestamps.toInstant(timestamp), ErrorLine.of(e), consequence),
            e);
      }
    }
  }
}
