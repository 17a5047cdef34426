package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.ClientMetrics;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.routing.Router;
import dev.cairn.client.routing.ScanCursor;
import dev.cairn.client.routing.Target;
import dev.cairn.client.txn.TxnCluster.Reply;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.txn.RequestSources;
import io.opentelemetry.api.trace.Tracer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Sends single requests of transactions where the [Router] says, and blocks until they are served.
/// Throws [CairnException] when the deadline passes. Thread-safe.
final class RegionRequestSender {
  static final String NO_TIMESTAMP = "cannot get a timestamp from PD";

  private final TxnCluster cluster;
  private final Router router;
  private final KeyCodec codec;
  private final Tracer tracer;
  private final TxnAdmission admission;
  private final @Nullable CallDeadline enclosing;

  RegionRequestSender(TxnCluster cluster, Router router, KeyCodec codec, Tracer tracer) {
    this(
        cluster,
        router,
        codec,
        tracer,
        new TxnAdmission(cluster, router.limiter(), TxnAdmission.Mode.TRANSACTIONS),
        null);
  }

  private RegionRequestSender(
      TxnCluster cluster,
      Router router,
      KeyCodec codec,
      Tracer tracer,
      TxnAdmission admission,
      @Nullable CallDeadline enclosing) {
    this.cluster = cluster;
    this.router = router;
    this.codec = codec;
    this.tracer = tracer;
    this.admission = admission;
    this.enclosing = enclosing;
  }

  /// A copy for another use.
  RegionRequestSender in(TxnAdmission.Mode mode) {
    return new RegionRequestSender(cluster, router, codec, tracer, admission.in(mode), enclosing);
  }

  /// A copy whose deadlines are those of [steps][CallDeadline#asStepOf] of `call`.
  RegionRequestSender within(CallDeadline call) {
    return new RegionRequestSender(cluster, router, codec, tracer, admission, call);
  }

  /// Counts work that no step has counted as progress of the enclosing call, if there is one.
  void addProgress(long bytes) {
    if (enclosing != null) {
      enclosing.addProgress(bytes + RegionGroups.KEY_OVERHEAD_BYTES);
    }
  }

  /// The cause of a [RejectedException] for a request that may succeed with fewer keys.
  static final class TooLargeException extends Exception {
    private static final long serialVersionUID = 1;

    TooLargeException() {
      super("the request is too large", null, false, false);
    }
  }

  /// The context of a request to `target`.
  Context.Builder context(Target target, Rpc<?, ?> rpc, CallDeadline deadline) {
    var context =
        router
            .limiter()
            .reportRefusals(
                admission.destination(target, rpc),
                target.context(codec, attemptTimeout(deadline)));
    return admission.mode() == TxnAdmission.Mode.RENEWALS
        ? context.setRequestSource(RequestSources.LEASE_RENEWAL)
        : context;
  }

  TxnAdmission admission() {
    return admission;
  }

  TxnCluster cluster() {
    return cluster;
  }

  Router router() {
    return router;
  }

  RpcSpan beginSpan(Rpc<?, ?> rpc) {
    return RpcSpan.begin(tracer, rpc.name());
  }

  KeyCodec codec() {
    return codec;
  }

  CallDeadline deadlineIn(Duration time) {
    var deadline = router.deadlineIn(time);
    return enclosing == null ? deadline : deadline.asStepOf(enclosing);
  }

  /// How long the next request may take.
  Duration attemptTimeout(CallDeadline deadline) {
    return deadline.attemptTimeout(router.attemptTimeout());
  }

  /// Monotonic time.
  long nanos() {
    return router.clock().monotonicNanos();
  }

  Backoff backoff() {
    return router.backoff();
  }

  /// Sleeps before a retry; throws if the deadline has passed.
  void sleepBeforeRetry(Duration time, CallDeadline deadline) {
    checkDeadline(deadline);
    router.metrics().onRetry(ClientMetrics.RetryLevel.REQUEST);
    admission.pause(deadline.retryDelay(time), deadline);
  }

  /// Waits for the work of another call. Returns false if the deadline passes first.
  boolean await(CompletableFuture<?> work, CallDeadline deadline) {
    var backoff = backoff();
    while (!work.isDone() && !deadline.expired()) {
      cluster.pause(deadline.remainingAtMost(backoff.next()));
    }
    return work.isDone();
  }

  private static void checkDeadline(CallDeadline deadline) {
    deadline.check("transaction");
  }

  /// Gets a new timestamp from PD.
  long timestamp(CallDeadline deadline) {
    return retryPdCall(cluster::timestamp, deadline);
  }

  /// Like [#timestamp], but waits until PD has reached `floor`, which a store has chosen.
  long timestampAtLeast(long floor, CallDeadline deadline) {
    var backoff = backoff();
    long ts = timestamp(deadline);
    while (ts < floor) {
      deadline.recordError("a store has a timestamp that is ahead of PD");
      sleepBeforeRetry(backoff.next(), deadline);
      ts = timestamp(deadline);
    }
    return ts;
  }

  /// Waits until a transaction is admitted, and gets its start ts.
  ///
  /// @param firstKey the key that it needs first, if known
  long startTimestamp(@Nullable ByteString firstKey, CallDeadline deadline) {
    var permit = admitTransaction(firstKey, deadline);
    try {
      return timestamp(deadline);
    } finally {
      permit.release(Result.OTHER);
    }
  }

  /// Waits until a transaction is admitted. The caller releases the permit.
  Permit admitTransaction(@Nullable ByteString firstKey, CallDeadline deadline) {
    var stored = firstKey == null ? null : codec.toStored(firstKey);
    return admission.beginTransaction(
        () -> stored == null ? null : router.cached(stored), deadline);
  }

  /// Waits for the turn of a commit that writes a large value to `key`. The caller releases it.
  Permit admitLargeCommit(ByteString key, boolean hasLocks, CallDeadline deadline) {
    return admission.beginLargeCommit(locate(codec.toStored(key), deadline), hasLocks, deadline);
  }

  /// Gets the GC safe point from PD.
  long safePoint(CallDeadline deadline) {
    return retryPdCall(cluster::safePoint, deadline);
  }

  private long retryPdCall(Function<Duration, OptionalLong> pdCall, CallDeadline deadline) {
    var backoff = backoff();
    while (true) {
      checkDeadline(deadline);
      var timestamp = askPd(pdCall, deadline);
      if (timestamp.isPresent()) {
        return timestamp.getAsLong();
      }
      deadline.recordError(NO_TIMESTAMP);
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// PD is not the cause of a timeout if something else has used up nearly all the time.
  private static <T> T askPd(Function<Duration, T> pdCall, CallDeadline deadline) {
    try {
      return pdCall.apply(deadline.remaining());
    } catch (UnavailableException timeout) {
      if (deadline.hasLateError()) {
        checkDeadline(deadline);
      }
      throw timeout;
    }
  }

  /// Finds a key's Region. Every request starts here, so the deadline check bounds all retry loops.
  RegionLocation locate(Key stored, CallDeadline deadline) {
    checkDeadline(deadline);
    var cached = router.cached(stored);
    return cached == null ? loadFromPd(stored, deadline) : cached;
  }

  /// Fills the Region cache for these stored keys.
  void lookUp(List<Key> stored, CallDeadline deadline) {
    if (!stored.isEmpty()) {
      checkDeadline(deadline);
      cluster.loadRegions(stored, deadline.remaining());
    }
  }

  /// Finds the next Region of a scan.
  RegionLocation locate(ScanCursor cursor, CallDeadline deadline) {
    var location = locate(cursor.lookupKey(), deadline);
    for (var key = cursor.nextLookupKey(location);
        key != null;
        key = cursor.nextLookupKey(location)) {
      location = locate(key, deadline);
    }
    return location;
  }

  private RegionLocation loadFromPd(Key stored, CallDeadline deadline) {
    var backoff = backoff();
    while (true) {
      var loaded =
          askPd(timeout -> cluster.region(stored, timeout), deadline)
              .map(led -> router.update(led.region(), led.leader()));
      if (loaded.isPresent() && loaded.get().range().contains(stored)) {
        return router.requireAvailable(loaded.get());
      }
      deadline.recordError("PD returned no Region for key " + stored);
      sleepBeforeRetry(backoff.next(), deadline);
      var cached = router.cached(stored);
      if (cached != null) {
        return cached;
      }
    }
  }

  /// Sends a request to the leader of a Region once. Throws [RejectedException] if it was not
  /// executed and never will be.
  ///
  /// @param request builds the request from its context
  <Q, R> Attempt<R> sendOnce(
      RegionLocation location,
      Rpc<Q, R> rpc,
      Function<Context.Builder, Q> request,
      CallDeadline deadline) {
    return sendOnce(location, ReadMode.LEADER, rpc, request, deadline);
  }

  /// The same for a read that another replica may serve.
  <Q, R> Attempt<R> sendOnce(
      RegionLocation location,
      ReadMode mode,
      Rpc<Q, R> rpc,
      Function<Context.Builder, Q> request,
      CallDeadline deadline) {
    var target = router.replica(location, mode, deadline);
    var permit = admission.beginRequest(target, rpc, deadline);
    Reply<R> reply = new Reply.NotSent<>();
    try (var call = beginSpan(rpc)) {
      var built = request.apply(call.inject(context(target, rpc, deadline)));
      reply = cluster.send(target.peer(), rpc, built, attemptTimeout(deadline));
    } finally {
      admission.endRequest(permit, target, rpc, reply, deadline);
    }
    var attempt = classifyReply(target, rpc, reply, deadline);
    if (enclosing != null && isRead(rpc) && attempt.response() instanceof MessageLite response) {
      addProgress(response.getSerializedSize());
    }
    if (attempt.outcome() == Attempt.Outcome.TOO_LARGE) {
      throw new RejectedException(deadline.lastError(), new TooLargeException());
    }
    return attempt;
  }

  private static boolean isRead(Rpc<?, ?> rpc) {
    return rpc.equals(Rpc.GET) || rpc.equals(Rpc.BATCH_GET) || rpc.equals(Rpc.SCAN);
  }

  /// Updates the router from a reply, and says what became of its request.
  <R> Attempt<R> classifyReply(
      Target target, Rpc<?, R> rpc, Reply<R> reply, CallDeadline deadline) {
    if (reply instanceof Reply.Response<R> answered) {
      var error = rpc.regionError(answered.answer());
      var outcome = router.onResponse(target, error, deadline);
      // TiKV may have applied a stale command.
      boolean isStale = error != null && error.hasStaleCommand();
      return Attempt.of(isStale ? Attempt.Outcome.UNDETERMINED : outcome, answered.answer());
    }
    return Attempt.of(
        reply instanceof Reply.NotSent<R>
            ? router.onNotSent(target, deadline)
            : router.onNoResponse(target, deadline),
        null);
  }

  /// Sends an idempotent request to the leader of a key's Region, retrying until it is served.
  <Q, R> R sendWithRetry(
      ByteString key, Rpc<Q, R> rpc, Function<Context.Builder, Q> request, CallDeadline deadline) {
    return sendWithRetry(key, ReadMode.LEADER, rpc, request, deadline);
  }

  /// The same for a read that another replica may serve.
  <Q, R> R sendWithRetry(
      ByteString key,
      ReadMode mode,
      Rpc<Q, R> rpc,
      Function<Context.Builder, Q> request,
      CallDeadline deadline) {
    var stored = codec.toStored(key);
    var backoff = backoff();
    while (true) {
      var response = sendOnce(locate(stored, deadline), mode, rpc, request, deadline).response();
      if (response != null) {
        return response;
      }
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// See [TxnCluster#runInParallel]. The tasks get the caller's trace context.
  void runInParallel(List<Runnable> tasks) {
    var span = io.opentelemetry.context.Context.current();
    cluster.runInParallel(tasks.stream().map(span::wrap).toList());
  }

  /// Runs cleanup in the background. If it fails, other transactions resolve the leftover locks.
  void runInBackground(Runnable task) {
    cluster.runInBackground(ignoringFailures(task));
  }

  /// See [TxnCluster#repeat]. A failure does not end the runs, since the cluster may recover.
  void repeatInBackground(Duration delay, BooleanSupplier isNeeded, Runnable task) {
    cluster.repeat(delay, isNeeded, ignoringFailures(task));
  }

  private static Runnable ignoringFailures(Runnable task) {
    Runnable quietly =
        () -> {
          try {
            task.run();
          } catch (CairnException error) {
            if (error.code() == ErrorCode.BUG) {
              throw error;
            }
          }
        };
    return io.opentelemetry.context.Context.current().wrap(quietly);
  }
}
