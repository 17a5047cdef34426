package dev.cairn.tools.replicate;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.fence.WriteFences;
import dev.cairn.tools.io.ErrorLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kvproto.keyspacepb.KeyspaceState;
import org.jspecify.annotations.Nullable;

/// Makes a standby the primary with the data that it has. It needs nothing from the old primary,
/// and fences that if it can. It may be killed at any point and run again.
public final class ForcedCutOver {
  /// For what the primary's timestamps may have skipped unseen, as at a change of its PD leader.
  private static final long MARGIN = Timestamps.ofMillis(3_000);

  private final Site standby;
  private final @Nullable Site primary;
  private final boolean forcesTimestamp;
  private final Consumer<String> reports;

  /// After which the old primary refuses reads; 0 if this command has not fenced it.
  private long lastTs;

  /// @param primary null if its address is unknown; its timeout should be short
  /// @param forcesTimestamp whether the standby's timestamps may advance by more than a day
  public ForcedCutOver(
      Site standby, @Nullable Site primary, boolean forcesTimestamp, Consumer<String> reports) {
    this.standby = standby;
    this.primary = primary;
    this.forcesTimestamp = forcesTimestamp;
    this.reports = reports;
  }

  public CutOverResult run() {
    var seen = standby.fence().read();
    var states = standby.states();
    var peer = primaryIdentity(seen, states);
    StandbyChecks.requireSameScope(standby, seen);
    var promotion = new Promotion(standby, peer, forcesTimestamp, reports);
    if (!seen.isChosen()) {
      requireCopied(states);
      promotion.passTimestamp(estimatePrimaryTime(states) + MARGIN, "the standby was not cut over");
    }
    var claim = choose(promotion);
    fencePrimary(claim, peer, promotion);
    var last =
        promotion.removeProgress(
            claim.fence(), claim.isFenced() ? _ -> {} : ReplicationState::requireCopied);
    promotion.acceptWrites(claim.fence());
    last.forEach((keyspace, state) ->
        describeLosses(keyspace, state, promotion.sharesTimestamps())
            .forEach(warning -> promotion.warn(warning + standby.label(keyspace))));
    last.values().stream()
        .flatMap(state -> state.coverage().caveats().stream())
        .distinct()
        .forEach(caveat -> promotion.warn("the last replicator reported: " + caveat));
    return promotion.result();
  }

  private String primaryIdentity(Fence fence, Map<String, ReplicationState> states) {
    var note = fence.note();
    if (note != null && note.phase().isChosen()) {
      return note.peer();
    }
    var source = states.values().stream().findFirst().orElseThrow(Standby::noStandby).primary();
    return standby.hasAllKeyspaces() ? source.split("-", 2)[0] : source;
  }

  /// No client can use a disabled keyspace, so that one may be incomplete.
  private void requireCopied(Map<String, ReplicationState> states) {
    if (states.isEmpty()) {
      throw Standby.noStandby();
    }
    if (!standby.hasAllKeyspaces()) {
      states.values().forEach(ReplicationState::requireCopied);
      return;
    }
    for (var meta : standby.definitions().getKeyspacesList()) {
      var state = states.get(meta.getName());
      if (state != null && state.nextKey() != null && meta.getState() == KeyspaceState.ENABLED) {
        throw new RejectedException(
            "the first copy of keyspace %1$s is incomplete, so it has no consistent state. To cut over without it, stop the replicator, and run on the standby: cairn ctl keyspace set %1$s disabled"
                .formatted(meta.getName()),
            null);
      }
    }
  }

  private long estimatePrimaryTime(Map<String, ReplicationState> states) {
    long now = standby.timestamp();
    return states.values().stream()
        .mapToLong(state ->
            state.heartbeat() == null ? state.checkpoint() : state.heartbeat().primaryNow(now))
        .max()
        .orElseThrow();
  }

  /// The point of no return, for a standby that can be fenced.
  private Claim choose(Promotion promotion) {
    while (true) {
      var seen = standby.fence().read();
      var earlier = seen.note();
      var phase = FenceNote.Phase.CHOSEN_BY_FORCE;
      Optional<Claim> claim;
      if (earlier != null && seen.isChosen()) {
        var note = new FenceNote(phase, earlier.peer(), earlier.timestamp());
        claim = Claim.take(standby, seen, note, () -> {});
      } else {
        var states = standby.states();
        requireCopied(states);
        var note = promotion.note(phase, states.values());
        claim = Claim.take(standby, seen, note, () -> requireCopied(standby.states()));
      }
      if (claim.isPresent()) {
        return claim.get();
      }
    }
  }

  private void fencePrimary(Claim claim, String peer, Promotion promotion) {
    if (primary == null) {
      promotion.warn(
          "could not fence the old primary without --from, so keep clients away from it");
      return;
    }
    long primaryNow = 0;
    try {
      if (!primary.identity().equals(peer)) {
        throw PrimaryHistory.followsAnother(peer, primary.identity());
      }
      promotion.warn(fence(primary, claim, promotion));
      primaryNow = Math.max(primary.timestamp(), lastTs);
      copyRevocationsAndBlocks(primary, claim, promotion);
    } catch (InterruptedCallException e) {
      throw e;
    } catch (CairnException e) {
      promotion.warn(
          "could not fence the old primary, so keep clients away from it: " + ErrorLine.of(e));
    }
    promotion.passTimestamp(primaryNow, "the cut-over is unfinished, so run it again");
  }

  /// Returns what it has observed.
  private String fence(Site old, Claim claim, Promotion promotion) {
    var slot = old.fence();
    var note = new FenceNote(FenceNote.Phase.ABANDONED, standby.identity());
    while (true) {
      var seen = slot.read();
      claim.requireCurrent();
      boolean isForUs =
          seen.names(note.peer()) && (seen.isChosen() || seen.has(WriteFence.Reason.CUT_OVER));
      if (seen.isUnderClusterFence() || (seen.isSet() && !isForUs)) {
        return "the old primary keeps the write fence that it had; see 'cairn ctl fence'";
      }
      if (seen.is(FenceNote.Phase.ABANDONED) && seen.lastTs() != 0) {
        lastTs = seen.lastTs();
        return Retirement.confirmFence(old);
      }
      // Writes end first, so that a watch can still list every commit.
      var _ =
          slot.replace(
              seen,
              note,
              seen.is(FenceNote.Phase.ABANDONED) ? awaitLastCommit(old, promotion) : seen.lastTs());
    }
  }

  /// Returns a timestamp after it.
  private static long awaitLastCommit(Site old, Promotion promotion) {
    try {
      if (old.fence().confirm().isEmpty()) {
        PrimaryStop.awaitTransactions(old);
      }
    } catch (UnavailableException | RejectedException e) {
      promotion.warn(
          "the old primary may get a later commit, which a watch lists only once its fence is removed: "
              + ErrorLine.of(e));
    }
    return old.timestamp() + PrimaryStop.COMMIT_LEAD;
  }

  /// The replicator may have stopped before the last ones.
  private void copyRevocationsAndBlocks(Site old, Claim claim, Promotion promotion) {
    try {
      new RevocationCopy(old, standby, reports).run(claim.isFenced());
      if (claim.isFenced()) {
        new BlockCopy(old, standby, reports).run(claim);
      }
    } catch (InterruptedCallException e) {
      throw e;
    } catch (CairnException e) {
      promotion.warn("revocations or blocks are not copied: " + ErrorLine.of(e));
    }
  }

  /// The fence token with which an export can save what only the old primary of a forced cut-over
  /// has. 0 if the cluster has no such fence, or the caller may not see it.
  public static long exportToken(ClusterConnection cluster) {
    try {
      return new WriteFences(cluster)
              .list().stream()
                  .anyMatch(fence -> new Fence(fence, List.of(), "").is(FenceNote.Phase.ABANDONED))
          ? Site.READ_TOKEN
          : 0;
    } catch (WriteFenceException _) {
      return 0;
    }
  }

  private List<String> describeLosses(
      String keyspace, ReplicationState last, boolean sharesTimestamps) {
    var warnings = new ArrayList<String>();
    if (last.heartbeat() == null && !sharesTimestamps) {
      warnings.add(
          "the replicator has not recorded the primary's time, so new timestamps are"
              + " only known to exceed those in the standby's data");
    }
    warnings.add(
        "the primary's commits after %d are left out, and it has the only copy of them. If it returns, save them with 'cairn watch --from %d%s' before you empty it"
            .formatted(
                last.checkpoint(), last.checkpoint(), lastTs == 0 ? "" : " --until " + lastTs));
    long raw = last.coverage().rawCheckpoint();
    warnings.add(
        (raw == 0
                ? "the primary's raw keys were not copied, or only in part"
                : "the primary's raw writes after " + raw + " may be missing")
            + ". If it returns, save its raw keys with 'cairn export --raw'");
    if (last.gap() == null) {
      warnings.add(
          "the primary's GC stays held until --gc-ttl has passed. To end the hold, run on the primary, with --keyspace for a keyspace that has its own GC: cairn ctl gc remove-barrier "
              + new Standby(standby.client(keyspace)).gcHoldId());
    }
    return warnings;
  }
}
