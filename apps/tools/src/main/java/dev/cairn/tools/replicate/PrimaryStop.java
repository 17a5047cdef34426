package dev.cairn.tools.replicate;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.txn.LockSweep;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.io.ErrorLine;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stops the primary's writers for a planned cut-over, and lets them go on if that fails.
///
/// A command relies only on a version of the primary's fence that it has written itself, while its
/// [Claim] was current. So it may remove that version until it chooses the standby.
final class PrimaryStop {
  /// How far a store's max_ts, and so a commit ts, may be ahead of PD.
  static final long COMMIT_LEAD = Timestamps.ofMillis(100);

  private static final Duration LOCK_PAUSE = Duration.ofMillis(20);

  private final Site primary;
  private final Site standby;
  private final FenceSlot slot;
  private @Nullable Fence own;
  private Set<String> unreachable = Set.of();

  PrimaryStop(Replication replication) {
    this.primary = replication.primary();
    this.standby = replication.standby();
    this.slot = primary.fence();
  }

  /// Why the primary cannot be fenced, as far as that is known without trying. Throws
  /// [RejectedException] if a third cluster takes writes in its place, or may soon.
  Optional<String> findObstacle() {
    var fence = slot.read();
    var all = Stream.concat(Stream.ofNullable(fence.stored()), fence.others().stream()).toList();
    for (var one : all) {
      var note = FenceNote.decode(one.note());
      if (note != null && !(one.equals(fence.stored()) && isResumable(fence))) {
        throw new RejectedException(
            "the primary is fenced for cluster %s, as its standby or in a cut-over, so two clusters could accept writes; see 'cairn ctl fence', or accept that with --force"
                .formatted(note.peer()),
            null);
      }
    }
    if (!fence.unavailable().isEmpty()) {
      return Optional.of(fence.unavailable());
    }
    if (!isResumable(fence) && (!all.isEmpty() || !primary.states().isEmpty())) {
      return Optional.of("it is a standby itself, or has another write fence");
    }
    try {
      unreachable = primary.confirmWhereReachable();
      return Optional.empty();
    } catch (WriteFenceException e) {
      if (e.kind() == WriteFenceException.Kind.NOT_ENFORCED || isResumable(fence)) {
        throw new UnavailableException(
            "cannot stop the primary's writers: %s. Or use --force, which fences the servers that answer"
                .formatted(ErrorLine.of(e)),
            e);
      }
      return Optional.of(ErrorLine.of(e));
    }
  }

  /// The servers that did not answer [#findObstacle]. The fence is not confirmed by them.
  Set<String> unreachable() {
    return unreachable;
  }

  private boolean isResumable(Fence fence) {
    return fence.has(WriteFence.Reason.CUT_OVER) && fence.names(standby.identity());
  }

  /// Returns once no write can take effect on the primary any more, except through an
  /// [#unreachable] store. Or returns the reason why this command may not fence it.
  Optional<String> stop(Claim claim) {
    while (own == null) {
      var seen = slot.read();
      claim.requireCurrent();
      if (seen.isSet() && !isResumable(seen)) {
        throw new RejectedException("another command has fenced the primary", null);
      }
      try {
        own =
            slot.replace(seen, new FenceNote(FenceNote.Phase.STOPPED, standby.identity()))
                .orElse(null);
      } catch (WriteFenceException e) {
        if (seen.isSet()) {
          throw e;
        }
        return Optional.of(ErrorLine.of(e));
      }
    }
    slot.fences().awaitEnforced(primary.connection().timeout(), unreachable);
    awaitTransactions(primary);
    return Optional.empty();
  }

  /// A transaction that has prewritten all its keys can commit despite the fence.
  static void awaitTransactions(Site primary) {
    primary.keyspaces().forEach(keyspace -> awaitTransactions(primary, keyspace));
  }

  private static void awaitTransactions(Site primary, String keyspace) {
    var context = primary.client(keyspace).txn().context();
    var sweep =
        new LockSweep(context.cluster(), context.router(), context.codec(), context.timeout());
    var deadline = context.router().deadlineIn(context.timeout());
    for (var locked = sweep.run(); locked.isPresent(); locked = sweep.run()) {
      if (deadline.expired()) {
        throw new UnavailableException(
            "a transaction of the primary has not ended within %d s; it has locked the key %s%s"
                .formatted(context.timeout().toSeconds(), locked.get(), primary.label(keyspace)),
            null);
      }
      Worker.pause(LOCK_PAUSE);
    }
  }

  /// Throws [RejectedException] if the fence that [#stop] has set was changed or removed.
  void requireStillStopped() {
    if (own == null || !slot.read().isSameAs(own)) {
      throw new RejectedException("another command has changed the primary's write fence", null);
    }
  }

  /// For a primary without a confirmed fence.
  void requireNoCommitAfter(long timestamp) {
    for (var keyspace : primary.keyspaces()) {
      var history =
          new PrimaryHistory(primary.client(keyspace), new BreakClient(primary.connection().pd()));
      var commit = history.findCommitAfter(timestamp);
      if (commit.isPresent()) {
        throw hasWriters("committed at " + commit.getAsLong());
      }
    }
  }

  static RejectedException hasWriters(String evidence) {
    return new RejectedException(
        "the primary still has writers, which %s; stop them, and run the command again"
            .formatted(evidence),
        null);
  }

  /// After a failure, removes the primary's fence if no cut-over can rely on it. Returns a sentence
  /// about the primary; empty if it has no fence for this standby.
  ///
  /// @param claim null if the command has not taken the standby
  Optional<String> undo(@Nullable Claim claim) {
    try {
      if (claim == null && standby.states().isEmpty()) {
        return Optional.empty();
      }
      var seen = slot.read();
      if (!isResumable(seen)) {
        return Optional.empty();
      }
      var other = standby.fence().read();
      boolean isOwn =
          (own != null && seen.isSameAs(own))
              || (claim != null && claim.isFenced() && other.isSameAs(claim.fence()));
      boolean isUndecided = other.has(WriteFence.Reason.STANDBY) && !other.isChosen();
      if (isOwn && isUndecided && seen.is(FenceNote.Phase.STOPPED) && slot.remove(seen)) {
        return Optional.of(
            slot.confirm()
                .map(cause -> "The primary's fence is removed, but " + cause)
                .orElse("The primary accepts writes again"));
      }
      return Optional.of("The primary refuses writes. " + advice());
    } catch (CairnException _) {
      return Optional.of("The primary may refuse writes. " + advice());
    }
  }

  private String advice() {
    return "Run the cut-over again. Or, if no cut-over is running and --status shows a standby without one, give it up with '%s' on the primary"
        .formatted(slot.removal());
  }
}
