package dev.cairn.tools.replicate;

import dev.cairn.base.bytes.Key;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.tools.io.ErrorLine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The threads that keep one keyspace of the standby up to date, for as long as one [Claim] lasts.
/// Thread-safe.
final class KeyspaceCopy implements TxnFollower.Owner, AutoCloseable {
  private final Replication replication;
  private final Session session;
  private final String keyspace;
  private final MemoryShare memory;
  private final Worker worker;
  private volatile @Nullable TxnFollower txn;
  private volatile @Nullable RawFollower raw;
  private volatile @Nullable Worker rawWorker;
  private volatile Coverage withoutRawKeys = Coverage.NONE;
  private volatile boolean needsNewToken;

  KeyspaceCopy(Replication replication, Session session, String keyspace, MemoryShare memory) {
    this.replication = replication;
    this.session = session;
    this.keyspace = keyspace;
    this.memory = memory;
    this.worker = new Worker("replicate-" + keyspace, this::run);
  }

  private void run() {
    long token = session.claim().fence().token();
    try (var client = replication.retry(() -> replication.standby().connect(keyspace, token))) {
      var standby = new Standby(client);
      var follower =
          replication.retry(() -> new TxnFollower(replication, keyspace, standby, memory, this));
      var state = replication.retry(() -> prepare(standby, follower));
      if (state.isPresent()) {
        txn = follower;
        try (var _ = startRawKeys(state.get(), token)) {
          follower.run();
        }
      }
    }
  }

  /// Empty if the keyspace is no standby any more.
  private Optional<ReplicationState> prepare(Standby standby, TxnFollower follower) {
    var state = standby.find().or(() -> session.mayBegin() ? begin(standby) : Optional.empty());
    if (state.isEmpty()) {
      return state;
    }
    follower.prepare(state.get());
    var coverage = state.get().coverage();
    withoutRawKeys =
        new Coverage(coverage.unfollowed().raw(), coverage.rawCheckpoint(), List.of(), List.of());
    return session.claim().isFenced() && coverage.raw() == Coverage.Raw.FOREIGN
        ? adoptRawKeys(standby)
        : state;
  }

  private Optional<ReplicationState> begin(Standby standby) {
    var primary = replication.primaryClient(keyspace);
    boolean isFenced = session.claim().isFenced();
    if (isFenced) {
      StandbyChecks.requireNoRawKeys(replication.standby(), keyspace);
    }
    long standbyNow = standby.client().txn().timestamp();
    long now = primary.txn().timestamp();
    return Optional.of(
        standby.begin(
            new ReplicationState(
                Standby.identity(primary),
                now,
                Key.EMPTY,
                null,
                null,
                null,
                new Heartbeat(now, standbyNow, "", false),
                isFenced ? Coverage.followedUpTo(0) : Coverage.NONE)));
  }

  /// A standby that was begun without raw keys may have its own, which an image would delete.
  private Optional<ReplicationState> adoptRawKeys(Standby standby) {
    var own =
        session.replacesRawKeys()
            ? Optional.<String>empty()
            : StandbyChecks.describeOwnRawKeys(replication.standby(), keyspace);
    if (own.isEmpty()) {
      return standby.update((stored, _) -> stored.withCoverage(Coverage.followedUpTo(0)));
    }
    withoutRawKeys =
        Coverage.NONE.withCaveats(
            List.of("raw keys are not copied to the standby, since " + own.get()));
    return standby.find();
  }

  private @Nullable Worker startRawKeys(ReplicationState state, long token) {
    if (!session.claim().isFenced() || state.coverage().raw() == Coverage.Raw.FOREIGN) {
      return null;
    }
    var follower = new RawFollower(replication, keyspace, token, state, memory);
    raw = follower;
    rawWorker = new Worker("replicate-raw-" + keyspace, () -> followRawKeys(follower));
    return rawWorker;
  }

  private void followRawKeys(RawFollower follower) {
    try {
      follower.run();
    } catch (UnavailableException | UndeterminedException e) {
      // A batch that the standby has rejected in part would be rejected again.
      if (e.getCause() instanceof RejectedException rejection) {
        throw new RejectedException(ErrorLine.of(rejection), e);
      }
      if (!Thread.currentThread().isInterrupted()) {
        replication.reports().accept("retrying: " + ErrorLine.of(e));
        needsNewToken = true;
      }
    }
  }

  /// Whether its raw keys have stopped after an outage of the standby.
  boolean needsNewToken() {
    return needsNewToken;
  }

  boolean hasEnded() {
    return worker.isDone();
  }

  /// Throws the failure with which it has ended, if any.
  void check() {
    worker.check();
  }

  /// The last state that it has read or written.
  @Nullable ReplicationState latest() {
    var follower = txn;
    return follower == null ? null : follower.latest();
  }

  boolean hasReached(long timestamp) {
    var state = latest();
    return state != null && state.hasReached(timestamp);
  }

  long writtenRawKeys() {
    var follower = raw;
    return follower == null ? 0 : follower.writtenKeys();
  }

  @Override
  public Coverage coverage() {
    var follower = raw;
    var own = follower == null ? withoutRawKeys : follower.coverage();
    var label = replication.standby().label(keyspace);
    return own.withCaveats(
            Stream.concat(
                    session.caveats().stream(),
                    own.caveats().stream().map(caveat -> caveat + label))
                .toList())
        .omitting(session.omissions());
  }

  @Override
  public String rawObstacle() {
    var follower = raw;
    return follower == null ? "" : follower.obstacle();
  }

  @Override
  public void checkRawKeys() {
    var running = rawWorker;
    if (running != null) {
      running.check();
    }
  }

  @Override
  public boolean isAwaited() {
    return session.awaitedTs() != 0 && !hasReached(session.awaitedTs());
  }

  @Override
  public boolean isStopping() {
    return session.isStopping();
  }

  @Override
  public boolean hasClaim() {
    return session.claim().isCurrent();
  }

  @Override
  public void close() {
    worker.close();
  }
}
