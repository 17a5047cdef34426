package dev.cairn.tools.replicate;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.feed.FeedGapException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.transfer.ServiceSafePoint;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Copies a primary's transactional keys to a [Standby], and then its changes.
public final class Replicator {
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long REPORT_NANOS = 5_000_000_000L;

  private final Primary primary;
  private final Standby standby;
  private final long bufferBytes;
  private final Consumer<String> reports;
  private long reportDueNanos = System.nanoTime();
  private @Nullable ReplicationState held;
  private @Nullable ByteString userValue;

  /// The cluster that is copied.
  ///
  /// @param keyspace null for API V1
  /// @param gcTtl for how long after the last progress its GC is held
  public record Primary(
      CairnClient client,
      ClusterConnection connection,
      @Nullable String keyspace,
      Duration gcTtl) {}

  public Replicator(Primary primary, Standby standby, long bufferBytes, Consumer<String> reports) {
    this.primary = primary;
    this.standby = standby;
    this.bufferBytes = bufferBytes;
    this.reports = reports;
    if (Standby.identity(primary.client).equals(Standby.identity(standby.client()))) {
      throw new RejectedException("--from and --to are the same cluster and keyspace", null);
    }
  }

  /// Starts or resumes, and returns once the standby has been cut over. It leaves the hold on GC,
  /// which after a forced cut-over keeps the history of the commits that were left out.
  public void run() {
    long standbyNow = standby.client().txn().timestamp();
    long now = primary.client.txn().timestamp();
    var first =
        new ReplicationState(
            Standby.identity(primary.client),
            now,
            Key.EMPTY,
            null,
            null,
            null,
            new Heartbeat(now, standbyNow, "", false));
    hold(check(standby.begin(first)));
    runUntil(Long.MAX_VALUE);
    var left =
        retry(() -> Optional.ofNullable(Standby.userValue(standby.client().txn().snapshot())));
    if (left.isPresent() && !left.get().equals(userValue)) {
      throw new RejectedException(
          "the standby's key %s, which held its progress, has been overwritten; unless it was cut over, %s"
              .formatted(Standby.STATE_KEY, StandbyStatus.KEEP_ADVICE),
          null);
    }
  }

  /// Copies everything that the primary has committed so far, and then cuts over.
  ///
  /// @return describes the standby's data
  public String cutOver(CutOver cutOver, boolean verifies) {
    var first = check(standby.state());
    long stoppedTs = primary.client.txn().timestamp();
    runUntil(stoppedTs);
    if (verifies) {
      reports.accept("comparing the clusters");
      verify();
    }
    // Also before the timestamps advance, which cannot be undone.
    requireIntact(standby.state());
    requireNoCommitAfter(stoppedTs);
    var last =
        cutOver.finish(
            first,
            primary.client.txn().timestamp(),
            Replicator::requireIntact,
            warning -> reports.accept("cairn: " + warning));
    release();
    return last.describe();
  }

  /// Reads up to now. The watch also fails at a break in history.
  private void requireNoCommitAfter(long timestamp) {
    long now = primary.client.txn().timestamp();
    var options =
        WatchOptions.from(timestamp, Standby.identity(primary.client)).withLargeCommitsInParts();
    try (var watch = primary.client.watch(Range.all(), options)) {
      while (watch.checkpoint().orElseThrow() < now) {
        var set = watch.poll(POLL);
        if (set.isPresent() && !isOnlyProgress(set.get())) {
          throw new RejectedException(
              "the standby was not cut over: the primary still has writers, which committed at %d; stop them, and run the command again"
                  .formatted(set.get().timestamp()),
              null);
        }
      }
    }
  }

  /// A primary that is itself a standby keeps writing its progress.
  private static boolean isOnlyProgress(ChangeSet set) {
    return set.changes().stream()
        .allMatch(change ->
            Key.of(change.key()).equals(Standby.STATE_KEY)
                && ReplicationState.userValueOf(change.value()) == null);
  }

  private static void requireIntact(ReplicationState state) {
    if (state.isBroken()) {
      throw new RejectedException(
          "the standby was not cut over: %s. See --status, or accept it with --force"
              .formatted(state.describe()),
          null);
    }
  }

  /// Compares all keys, and returns their number. Throws [RejectedException] if one differs.
  public long verify() {
    return new Verification(primary.client, standby).run(check(standby.state()));
  }

  /// A warning if the primary has raw keys that the standby lacks.
  public Optional<String> checkRawKeys() {
    return RawKeyCheck.run(primary.client, standby.client());
  }

  /// The standby's status, with what the primary knows of its chance to resume. Writes nothing.
  public StandbyStatus status() {
    var checked = checkedStatus();
    // A running replicator may have moved on while the primary was asked.
    return checked.state().gap() == null || standby.state().hasPositionOf(checked.state())
        ? checked
        : checkedStatus();
  }

  private StandbyStatus checkedStatus() {
    var status = standby.status();
    var state = status.state();
    return state.gap() != null
        ? status
        : findGap(checkPrimary(state))
            .or(() -> findBreak(state))
            .map(status::withGap)
            .orElse(status);
  }

  /// A caller without the right to list the breaks learns of them from the watch.
  private Optional<String> findBreak(ReplicationState state) {
    var keys = primary.client.txn().context().codec().storedRange();
    return PdDenials.orElse(
            new BreakClient(primary.connection.pd()).after(state.checkpoint()), List.of())
        .stream()
        .filter(one -> !one.cause().startsHistory() && one.range().overlaps(keys))
        .filter(one -> one.isMissedFrom(state.checkpoint()))
        .map(HistoryBreak::describe)
        .findFirst();
  }

  private ReplicationState checkPrimary(ReplicationState state) {
    var actual = Standby.identity(primary.client);
    if (!state.primary().equals(actual)) {
      throw new RejectedException(
          "the standby follows cluster " + state.primary() + ", but --from is " + actual, null);
    }
    if (state.gap() != null) {
      throw cannotResume(state);
    }
    return state;
  }

  /// Throws [RejectedException] if a replicator could not resume, and records a gap in the standby.
  private ReplicationState check(ReplicationState state) {
    findGap(checkPrimary(state))
        // The checkpoint of a running replicator may have moved on.
        .ifPresent(gap ->
            failAfter((stored, _) -> stored.hasPositionOf(state) ? stored.withGap(gap) : null));
    return state;
  }

  /// Why the primary cannot supply the changes after a checkpoint, if PD shows that.
  private Optional<String> findGap(ReplicationState state) {
    var txn = primary.client.txn();
    long now = txn.timestamp();
    if (now < state.checkpoint()) {
      return Optional.of("the primary's timestamps have gone back to " + now);
    }
    var context = txn.context();
    long safePoint = context.cluster().safePoint(context.timeout()).orElseThrow();
    return safePoint > state.checkpoint()
        ? Optional.of("the primary's GC has passed it, to " + safePoint)
        : Optional.empty();
  }

  /// Stores a gap and throws, unless the update declines.
  private void failAfter(Standby.Update recordGap) {
    var broken = retry(() -> standby.update(recordGap));
    if (broken.isPresent()) {
      release();
      throw cannotResume(broken.get());
    }
  }

  private static RejectedException cannotResume(ReplicationState state) {
    return new RejectedException(
        "the standby " + state.describe() + "; " + StandbyStatus.KEEP_ADVICE, null);
  }

  private void runUntil(long timestamp) {
    boolean isDone = false;
    while (!isDone) {
      isDone =
          retry(() -> {
            var state = standby.find();
            if (state.isEmpty() || state.get().hasReached(timestamp)) {
              return true;
            }
            follow(check(state.get()), timestamp);
            return false;
          });
    }
  }

  /// Also returns if someone else has moved the standby.
  private void follow(ReplicationState start, long timestamp) {
    var clock =
        new PrimaryClock(primary.client.txn().timestamp(), primary.connection.pd()::timestamp);
    var state = start;
    userValue = start.userValue();
    try (var reader = new BatchReader(primary.client, start, bufferBytes)) {
      while (!state.hasReached(timestamp)) {
        var batch = reader.next();
        var update = advance(state, batch.position(), clock, reader.obstacle());
        var next =
            batch.isLarge()
                ? standby.writeInParts(update, batch.parts())
                : standby.write(update, batch.parts().next());
        if (next.isEmpty()) {
          return;
        }
        report(next.get(), state.nextKey() != null && next.get().nextKey() == null);
        state = next.get();
        userValue = state.userValue();
      }
    } catch (RejectedException e) {
      if (recordFailure(state, e)) {
        throw e;
      }
    }
  }

  private static Standby.Update advance(
      ReplicationState from, ReplicationState to, PrimaryClock clock, String obstacle) {
    return (stored, now) ->
        !stored.hasPositionOf(from) || stored.gap() != null
            ? null
            : stored
                .at(to.checkpoint(), to.nextKey(), to.userValue())
                .withHeartbeat(
                    new Heartbeat(Math.max(clock.now(), to.checkpoint()), now, obstacle, false));
  }

  /// Leaves the cause for `--status`. Returns false if the failure no longer matters, because the
  /// standby has moved on or was cut over.
  private boolean recordFailure(ReplicationState state, RejectedException failure) {
    if (failure.getCause() instanceof FeedGapException cause) {
      // From servers of release 0.3, a resumed watch would not learn of this gap again.
      var gap = ErrorLine.of(cause);
      failAfter((stored, _) -> stored.hasPositionOf(state) ? stored.withGap(gap) : null);
      return false;
    }
    if (standby.find().filter(state::hasPositionOf).isEmpty()) {
      return false;
    }
    check(state);
    var cause = ErrorLine.of(failure);
    try {
      standby.update((stored, now) -> {
        var beat = stored.heartbeat();
        return beat == null
            ? null
            : stored.withHeartbeat(new Heartbeat(beat.primaryNow(now), now, cause, true));
      });
    } catch (CairnException e) {
      reports.accept("cannot record the failure in the standby: " + ErrorLine.of(e));
    }
    return true;
  }

  private void report(ReplicationState state, boolean endsCopy) {
    if (endsCopy || System.nanoTime() - reportDueNanos >= 0) {
      reportDueNanos = System.nanoTime() + REPORT_NANOS;
      long written = Objects.requireNonNull(state.heartbeat()).standbyTs();
      reports.accept(new StandbyStatus(state, written).describe());
      hold(state);
    }
  }

  /// Repeats `work` for as long as either cluster is unavailable.
  private <T> T retry(Supplier<T> work) {
    while (true) {
      try {
        return work.get();
      } catch (UnavailableException | UndeterminedException | ConflictException e) {
        reports.accept("retrying: " + ErrorLine.of(e));
        standby.client().txn().context().cluster().pause(WAIT);
      }
    }
  }

  /// Only progress renews the hold, so a replicator that is stuck does not keep it.
  private void hold(ReplicationState state) {
    if (held != null && state.hasPositionOf(held)) {
      return;
    }
    try {
      setSafePoint(state.checkpoint(), primary.gcTtl);
      held = state;
    } catch (CairnException e) {
      reports.accept(
          "cannot hold the primary's GC, so replication fails if GC passes it: " + ErrorLine.of(e));
    }
  }

  private void release() {
    try {
      setSafePoint(0, Duration.ZERO);
    } catch (CairnException e) {
      reports.accept(
          "cannot release the primary's GC: %s. The hold expires by itself, or with: cairn ctl gc remove-barrier %s"
              .formatted(ErrorLine.of(e), standby.gcHoldId()));
    }
  }

  private void setSafePoint(long timestamp, Duration ttl) {
    ServiceSafePoint.update(
        primary.connection,
        primary.keyspace,
        ByteString.copyFromUtf8(standby.gcHoldId()),
        timestamp,
        ttl);
  }
}
