package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import io.opentelemetry.api.trace.TracerProvider;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;

/// An optimistic transaction of any size: it prewrites each part at once and keeps none in memory,
/// and then commits with [TwoPhaseCommit]. Each part has the full timeout.
///
/// Keys are wire keys, and each may be written only once. Not thread-safe; must be closed.
public final class StreamedTransaction implements AutoCloseable {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final TxnConfig config;
  private final TxnHeartbeater heartbeater;
  private final long startTs;
  private final ByteString primary;
  private final NavigableMap<ByteString, Mutation> primaryPart;

  /// The first and the last key of each part.
  private final TreeSet<ByteString> bounds = new TreeSet<>(ORDER);

  private boolean isStarted;
  private boolean isUndetermined;
  private long commitTs;

  /// @param startTs it conflicts with the commits after this
  /// @param primary a key, not empty, with its new value. It is locked before all others.
  public StreamedTransaction(
      TxnCluster cluster,
      Router router,
      KeyCodec codec,
      Duration timeout,
      long startTs,
      Map.Entry<ByteString, ByteString> primary) {
    this.sender = new RegionRequestSender(cluster, router, codec, TracerProvider.noop().get(""));
    this.resolver = new LockResolver(sender);
    this.config = TxnConfig.DEFAULT.withTimeout(timeout).withTwoPhaseCommit();
    this.heartbeater = new TxnHeartbeater(sender, config.lockTtl(), startTs);
    this.startTs = startTs;
    this.primary = primary.getKey();
    this.primaryPart = mutations(Map.of(primary.getKey(), Optional.of(primary.getValue())));
  }

  private static NavigableMap<ByteString, Mutation> mutations(
      Map<ByteString, Optional<ByteString>> changes) {
    var mutations = new TreeMap<ByteString, Mutation>(ORDER);
    changes.forEach((key, value) -> {
      var mutation = Mutation.newBuilder().setKey(key).setOp(value.isPresent() ? Op.Put : Op.Del);
      mutations.put(key, mutation.setValue(value.orElse(ByteString.EMPTY)).build());
    });
    return mutations;
  }

  /// Prewrites changes, where empty is a deletion. A [RejectedException] names the key.
  public void write(Map<ByteString, Optional<ByteString>> changes) {
    if (!isStarted) {
      isStarted = true;
      prewrite(primaryPart);
      heartbeater.start(primary);
    }
    var part = mutations(changes);
    if (!part.isEmpty()) {
      bounds.addAll(List.of(part.firstKey(), part.lastKey()));
      prewrite(part);
    }
  }

  private void prewrite(NavigableMap<ByteString, Mutation> part) {
    var deadline = sender.deadlineIn(config.timeout());
    new RegionGroups(sender)
        .forEachRegion(
            part.keySet(),
            key -> Objects.requireNonNull(part.get(key)).getSerializedSize() + primary.size(),
            deadline,
            (location, keys) ->
                prewriteOrSplit(location, keys.stream().map(part::get).toList(), deadline));
  }

  /// A store may allow smaller entries than a request has, so a rejected one is sent in halves.
  private Next prewriteOrSplit(
      RegionLocation location, List<Mutation> mutations, CallDeadline deadline) {
    try {
      return prewriteOnce(location, mutations, deadline);
    } catch (RejectedException e) {
      int half = mutations.size() / 2;
      if (half == 0) {
        var only = mutations.get(0);
        var key = sender.codec().toUser(only.getKey());
        throw new RejectedException(
            "cannot write the key %s (%d bytes, with a value of %d bytes): %s"
                .formatted(
                    KeyErrorMapper.formatKey(key.substring(0, Math.min(key.size(), 128))),
                    key.size(),
                    only.getValue().size(),
                    e.getMessage()),
            e);
      }
      return prewriteOrSplit(location, mutations.subList(0, half), deadline) == Next.DONE
          ? prewriteOrSplit(location, mutations.subList(half, mutations.size()), deadline)
          : Next.RETRY;
    }
  }

  private Next prewriteOnce(
      RegionLocation location, List<Mutation> mutations, CallDeadline deadline) {
    var request =
        PrewriteRequest.newBuilder()
            .setPrimaryLock(primary)
            .setStartVersion(startTs)
            .setMinCommitTs(startTs + 1)
            .setLockTtl(heartbeater.lockTtlMillis())
            .setTxnSize(Long.MAX_VALUE)
            .addAllMutations(mutations);
    var response =
        sender
            .sendOnce(
                location, Rpc.PREWRITE, context -> request.setContext(context).build(), deadline)
            .response();
    if (response == null) {
      return Next.RETRY;
    }
    if (response.getErrorsCount() == 0) {
      return Next.DONE;
    }
    resolveOrThrow(response.getErrorsList(), deadline);
    return Next.RETRY;
  }

  /// As in [Prewriter], only the younger of two transactions waits for the other.
  private void resolveOrThrow(List<KeyError> errors, CallDeadline deadline) {
    for (var error : errors) {
      if (!error.hasLocked()) {
        throw KeyErrorMapper.toException(error);
      }
    }
    for (var txn : TxnLocks.byTransaction(errors.stream().map(KeyError::getLocked).toList())) {
      if (resolver.resolve(txn, deadline) instanceof TxnStatus.Alive && txn.startTs() > startTs) {
        throw KeyErrorMapper.toException(KeyError.newBuilder().setLocked(txn.checked()).build());
      }
    }
  }

  /// Commits all parts. Only after [UndeterminedException] may a failed commit have taken effect.
  public void commit() {
    isStarted = true;
    isUndetermined = true;
    // Prewriting the primary again changes nothing, and fails if it was rolled back.
    var committer =
        new Committer(
            sender,
            resolver,
            config,
            heartbeater,
            new CommitPlan(
                startTs,
                false,
                primaryPart,
                primary,
                CommitPlan.Locks.NONE,
                null,
                new LockWaitLimit(),
                key -> false,
                CommitPlan.needsSeveralPrewrites(primaryPart, primary)));
    var outcome = committer.run(sender.deadlineIn(config.timeout()));
    if (outcome instanceof CommitOutcome.Undetermined) {
      throw new UndeterminedException(
          "the transaction may or may not have committed: "
              + committer.tracker().failure().getMessage(),
          committer.tracker().failure());
    }
    isUndetermined = false;
    if (!(outcome instanceof CommitOutcome.Committed committed)) {
      throw committer.tracker().failure();
    }
    commitTs = committed.commitTs();
  }

  /// Commits the remaining locks, or rolls them back if there was no commit.
  @Override
  public void close() {
    heartbeater.stop();
    if (!isStarted || isUndetermined) {
      return;
    }
    try {
      resolveOwnLocks(through(primary, primary));
      if (!bounds.isEmpty()) {
        new RegionGroups(sender)
            .forEachPart(
                through(bounds.first(), bounds.last()), config.timeout(), this::resolveOwnLocks);
      }
    } catch (CairnException unused) {
      // The primary has the outcome, so a client that meets one of the locks resolves it.
    }
  }

  private ScanCursor through(ByteString first, ByteString last) {
    return new ScanCursor(sender.codec(), first, last.concat(ZERO), false);
  }

  private void resolveOwnLocks(ScanCursor range) {
    var request =
        ResolveLockRequest.newBuilder().setStartVersion(startTs).setCommitVersion(commitTs);
    var deadline = sender.deadlineIn(config.timeout());
    var backoff = sender.backoff();
    while (!range.isDone()) {
      var location = sender.locate(range, deadline);
      if (sender
          .sendOnce(
              location,
              Rpc.RESOLVE_LOCK,
              context ->
                  request.setContext(context.setRequestSource(RequestSources.VERIFIED)).build(),
              deadline)
          .isServed()) {
        range.skipRegion(location);
        deadline = sender.deadlineIn(config.timeout());
        backoff.reset();
      } else {
        sender.sleepBeforeRetry(backoff.next(), deadline);
      }
    }
  }
}
