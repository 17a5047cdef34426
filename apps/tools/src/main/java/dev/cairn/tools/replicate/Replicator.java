package dev.cairn.tools.replicate;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.io.ErrorLine;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a standby up to date until it is cut over. It runs one [Session] after another, and waits
/// while another command has the standby.
public final class Replicator {
  private static final Duration STEP = Duration.ofMillis(100);
  private static final Duration WAIT = Duration.ofMillis(250);
  private static final long CLAIM_CHECK_NANOS = 1_000_000_000L;
  private static final long CONFIRM_NANOS = 10_000_000_000L;

  private final Replication replication;
  private final Site standby;
  private final boolean replacesRawKeys;
  private final Set<String> reported = new HashSet<>();
  private final OwnerSilence silence = new OwnerSilence();

  /// False once it has seen a standby, which it must not begin again after a cut-over.
  private boolean isNew = true;

  private @Nullable Claim last;
  private @Nullable ByteString userValue;

  /// @param replacesRawKeys whether raw keys that no replicator has written may be deleted
  public Replicator(Replication replication, boolean replacesRawKeys) {
    this.replication = replication;
    this.standby = replication.standby();
    this.replacesRawKeys = replacesRawKeys;
  }

  /// Starts or resumes, and returns once the standby has been cut over. It leaves the hold on GC,
  /// which after a forced cut-over keeps the history of the commits that were left out.
  public void run() {
    boolean isCutOver = step();
    while (!isCutOver) {
      isCutOver = replication.retry(this::step);
    }
  }

  /// Follows until the session ends, or waits for a moment. Returns whether it was cut over.
  private boolean step() {
    var fence = standby.fence().read();
    var states = standby.states();
    if (!standby.fence().read().isSameAs(fence)) {
      return false;
    }
    if (!isNew && isCutOver(fence, states)) {
      requireOwnValue();
      return true;
    }
    StandbyChecks.requireFollower(replication, fence, states);
    var owner = findOwner(fence, states);
    if (owner.isPresent()) {
      isNew = false;
      reportOnce("waiting: " + owner.get());
      Worker.pause(WAIT);
      return false;
    }
    boolean mayBegin = isNew && states.isEmpty();
    var claim = claim(fence, states, mayBegin);
    if (claim.isPresent()) {
      // Such a session only makes the site a standby. The next one fences it.
      boolean onlyBegins =
          replacesRawKeys
              && states.isEmpty()
              && !claim.get().isFenced()
              && Claim.besideOwnRawKeys(standby, fence, states).isPresent();
      if (!claim.get().isFenced() && !onlyBegins) {
        replication.requireAllowedUnfenced("standby", claim.get().fence().unavailable());
      }
      isNew = false;
      last = claim.get();
      follow(claim.get(), mayBegin || claim.get().isFenced(), onlyBegins);
    }
    return false;
  }

  private Optional<Claim> claim(
      Fence fence, Map<String, ReplicationState> states, boolean mayBegin) {
    // A site becomes a standby before any of its raw keys is replaced.
    if (!replacesRawKeys || states.isEmpty()) {
      var unfenced = Claim.besideOwnRawKeys(standby, fence, states);
      if (unfenced.isPresent()) {
        requireStandby(unfenced.get().fence(), states, mayBegin);
        return unfenced;
      }
    }
    var note =
        new FenceNote(
            FenceNote.Phase.FOLLOWING, replication.primary().identity(), standby.timestamp());
    return Claim.take(
        standby,
        fence,
        note,
        () -> {
          requireStandby(fence, states, mayBegin);
          StandbyChecks.requireNoOwnDefinitions(replication, fence, states);
        });
  }

  private static boolean isCutOver(Fence fence, Map<String, ReplicationState> states) {
    return fence.isSet() ? fence.has(WriteFence.Reason.CUT_OVER) : states.isEmpty();
  }

  private void requireStandby(Fence fence, Map<String, ReplicationState> before, boolean mayBegin) {
    if (fence.isSet() && !before.isEmpty()) {
      return;
    }
    var states = standby.states();
    if (states.isEmpty() && !mayBegin && !fence.isSet()) {
      throw Standby.noStandby();
    }
    StandbyChecks.requireEmpty(standby, states.keySet(), fence.unavailable().isEmpty());
    if (states.isEmpty()) {
      StandbyChecks.requireSuitablePrimary(replication);
    }
  }

  /// Who else has the standby. A replicator that has just started displaces another one.
  private Optional<String> findOwner(Fence fence, Map<String, ReplicationState> states) {
    var note = fence.note();
    if (fence.isChosen()) {
      return Optional.of("a cut-over has chosen the standby; run it again if it has stopped");
    }
    boolean isCuttingOver = fence.is(FenceNote.Phase.CUTTING_OVER);
    boolean isDisplaced =
        !isNew
            && fence.is(FenceNote.Phase.FOLLOWING)
            && (last == null || !fence.isSameAs(last.fence()));
    if (note == null || !(isCuttingOver || isDisplaced)) {
      return Optional.empty();
    }
    long sign =
        states.values().stream()
            .flatMap(state -> Stream.ofNullable(state.heartbeat()))
            .mapToLong(Heartbeat::standbyTs)
            .reduce(note.timestamp(), Math::max);
    if (silence.isTooLong(fence.token(), sign, System.nanoTime())) {
      return Optional.empty();
    }
    return Optional.of(
        isCuttingOver ? "a cut-over has the standby" : "another replicator has the standby");
  }

  private void follow(Claim claim, boolean mayBegin, boolean onlyBegins) {
    reported.clear();
    try (var session = new Session(replication, claim, mayBegin, replacesRawKeys)) {
      long checkDue = System.nanoTime();
      long confirmDue = checkDue + CONFIRM_NANOS;
      while (!hasEnded(session)) {
        if (!onlyBegins) {
          session.allCaveats().forEach(caveat -> reportOnce("cairn: " + caveat));
        } else if (!standby.states().isEmpty()) {
          return;
        }
        if (claim.isFenced() && System.nanoTime() - checkDue >= 0) {
          checkDue = System.nanoTime() + CLAIM_CHECK_NANOS;
          if (!replication.retry(claim::isCurrent)) {
            return;
          }
        }
        if (!claim.unconfirmed().isEmpty() && System.nanoTime() - confirmDue >= 0) {
          confirmDue = System.nanoTime() + CONFIRM_NANOS;
          // A new image repairs what an earlier token has written through those stores.
          if (replication.retry(claim.slot()::confirm).isEmpty()) {
            return;
          }
        }
        Worker.pause(STEP);
      }
    }
  }

  /// A keyspace that has failed does not stop the others. Throws once all have.
  private boolean hasEnded(Session session) {
    var copies = session.copies();
    var failures = new LinkedHashMap<String, CairnException>();
    for (var entry : copies.entrySet()) {
      var copy = entry.getValue();
      boolean hasEnded = copy.hasEnded();
      var state = copy.latest();
      userValue = state == null ? userValue : state.userValue();
      try {
        copy.check();
        if (hasEnded || copy.needsNewToken()) {
          return true;
        }
      } catch (CairnException e) {
        failures.put(entry.getKey(), e);
      }
    }
    if (failures.isEmpty()) {
      return false;
    }
    if (!replication.retry(session.claim()::isCurrent)) {
      return true;
    }
    if (failures.size() == copies.size()) {
      throw failures.firstEntry().getValue();
    }
    failures.forEach((keyspace, failure) ->
        reportOnce(
            "cairn: keyspace %s has stopped: %s".formatted(keyspace, ErrorLine.of(failure))));
    return false;
  }

  /// In a standby without a fence, another writer can remove the progress as a cut-over does.
  private void requireOwnValue() {
    if (last == null || last.isFenced()) {
      return;
    }
    var left = Standby.userValue(standby.client(standby.keyspace()).txn().snapshot());
    if (left != null && !left.equals(userValue)) {
      throw new RejectedException(
          "the standby's key %s, which held its progress, has been overwritten; unless it was cut over, %s"
              .formatted(Standby.STATE_KEY, StandbyStatus.KEEP_ADVICE),
          null);
    }
  }

  private void reportOnce(String line) {
    if (reported.add(line)) {
      replication.reports().accept(line);
    }
  }
}
