package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.error.RejectedException;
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
import dev.cairn.net.channel.Backoff;
import io.opentelemetry.api.trace.Tracer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Sends the requests of transactions where the [Router] says, and blocks until they are served.
/// Throws [CairnException] when the deadline passes. Thread-safe.
final class RegionRequestSender {
  /// The keys of one Region are split into requests of about this size.
  static final int REQUEST_BYTES_MAX = 1 << 20;

  /// What a key adds to a Raft entry besides its own size.
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final String NO_TIMESTAMP = "cannot get a timestamp from PD";

  private final TxnCluster cluster;
  private final Router router;
  private final KeyCodec codec;
  private final Tracer tracer;

  RegionRequestSender(TxnCluster cluster, Router router, KeyCodec codec, Tracer tracer) {
    this.cluster = cluster;
    this.router = router;
    this.codec = codec;
    this.tracer = tracer;
  }

  /// An action on some keys of one Region.
  interface RegionAction {
    Next run(RegionLocation location, List<ByteString> keys);
  }

  /// What to do with the keys after an action.
  enum Next {
    /// They are finished.
    DONE,
    /// Regroup them by Region and retry.
    RETRY
  }

  KeyCodec codec() {
    return codec;
  }

  CallDeadline deadlineIn(Duration time) {
    return router.deadlineIn(time);
  }

  /// How long the next request may take.
  Duration attemptTimeout(CallDeadline deadline) {
    return deadline.remainingAtMost(router.attemptTimeout());
  }

  /// Monotonic time.
  long nanos() {
    return router.clock().monotonicNanos();
  }

  void sleep(Duration time) {
    cluster.pause(time);
  }

  Backoff backoff() {
    return router.backoff();
  }

  /// Sleeps before a retry; throws if the deadline has passed.
  void sleepBeforeRetry(Duration time, CallDeadline deadline) {
    checkDeadline(deadline);
    router.metrics().onRetry(ClientMetrics.RetryLevel.REQUEST);
    cluster.pause(deadline.remainingAtMost(time));
  }

  private static void checkDeadline(CallDeadline deadline) {
    deadline.check("transaction");
  }

  /// Gets a new timestamp from PD.
  long timestamp(CallDeadline deadline) {
    return retryPdCall(cluster::timestamp, deadline);
  }

  /// Gets the GC safe point from PD.
  long safePoint(CallDeadline deadline) {
    return retryPdCall(cluster::safePoint, deadline);
  }

  private long retryPdCall(Function<Duration, OptionalLong> pdCall, CallDeadline deadline) {
    var backoff = backoff();
    while (true) {
      checkDeadline(deadline);
      var timestamp = pdCall.apply(deadline.remaining());
      if (timestamp.isPresent()) {
        return timestamp.getAsLong();
      }
      deadline.recordError(NO_TIMESTAMP);
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// Finds a key's Region. Every request starts here, so the deadline check bounds all retry loops.
  RegionLocation locate(Key stored, CallDeadline deadline) {
    checkDeadline(deadline);
    var cached = router.cached(stored);
    return cached == null ? loadFromPd(stored, deadline) : cached;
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
          cluster
              .region(stored, deadline.remaining())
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
    Reply<R> reply;
    try (var call = RpcSpan.begin(tracer, rpc.name())) {
      var built = request.apply(call.inject(target.context(codec)));
      reply = cluster.send(target.peer(), rpc, built, attemptTimeout(deadline));
    }
    var attempt = classifyReply(target, rpc, reply, deadline);
    if (attempt.outcome() == Attempt.Outcome.TOO_LARGE) {
      throw new RejectedException(deadline.lastError(), null);
    }
    return attempt;
  }

  private <R> Attempt<R> classifyReply(
      Target target, Rpc<?, R> rpc, Reply<R> reply, CallDeadline deadline) {
    if (reply instanceof Reply.Answered<R> answered) {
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

  /// Builds a request for keys of one Region.
  interface RequestBuilder<Q> {
    /// Must not block.
    Q request(Context.Builder context, List<ByteString> keys);
  }

  /// The result of one attempt for the keys of one Region.
  record RegionAttempt<R>(List<ByteString> keys, Attempt<R> attempt) {}

  /// Gets a timestamp and sends one request to each Region of the keys. The thread that receives
  /// the timestamp sends them, which saves a thread switch.
  ///
  /// @param onTimestamp receives the timestamp once; may run on another thread and must not block
  /// @param onResponses receives the responses while the caller wakes up, if all Regions served
  ///   their requests; may run on another thread and must not block
  <Q, R> List<RegionAttempt<R>> sendWithTimestamp(
      Collection<ByteString> keys,
      Rpc<Q, R> rpc,
      Function<Long, RequestBuilder<Q>> onTimestamp,
      Consumer<List<R>> onResponses,
      CallDeadline deadline) {
    var groups = groupByRegion(keys, ByteString::size, deadline);
    var targets = groups.stream().map(group -> router.leader(group.location())).toList();
    var peers = targets.stream().map(Target::peer).toList();
    var calls = new ConcurrentLinkedQueue<RpcSpan>();
    Function<Long, List<Q>> requests =
        timestamp -> {
          var builder = onTimestamp.apply(timestamp);
          var all = new ArrayList<Q>();
          for (int i = 0; i < peers.size(); i++) {
            var group = groups.get(i);
            var call = RpcSpan.begin(tracer, rpc.name());
            calls.add(call);
            var context = call.inject(targets.get(i).context(codec));
            all.add(builder.request(context, group.keys()));
          }
          return all;
        };
    Consumer<List<Reply<R>>> onReplies =
        replies -> {
          var responses = responses(rpc, replies);
          if (responses.size() == replies.size()) {
            onResponses.accept(responses);
          }
        };
    var span = io.opentelemetry.context.Context.current();
    var backoff = backoff();
    while (true) {
      List<Reply<R>> replies;
      try {
        var timeout = attemptTimeout(deadline);
        replies =
            cluster.open(
                peers, rpc, span.wrapFunction(requests), span.wrapConsumer(onReplies), timeout);
      } finally {
        calls.forEach(RpcSpan::close);
      }
      if (!replies.isEmpty()) {
        var parts = new ArrayList<RegionAttempt<R>>();
        for (int i = 0; i < peers.size(); i++) {
          var group = groups.get(i);
          var attempt = classifyReply(targets.get(i), rpc, replies.get(i), deadline);
          parts.add(new RegionAttempt<>(group.keys(), attempt));
        }
        return parts;
      }
      deadline.recordError(NO_TIMESTAMP);
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// The responses that have no Region error.
  private static <R> List<R> responses(Rpc<?, R> rpc, List<Reply<R>> replies) {
    var responses = new ArrayList<R>();
    for (var reply : replies) {
      if (reply instanceof Reply.Answered<R> answered
          && rpc.regionError(answered.answer()) == null) {
        responses.add(answered.answer());
      }
    }
    return responses;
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

  /// Sends an idempotent request for the keys of each Region until it is served, and ignores the
  /// responses.
  <Q, R> void sendToEachRegion(
      Collection<ByteString> keys,
      Rpc<Q, R> rpc,
      RequestBuilder<Q> builder,
      CallDeadline deadline) {
    forEachRegion(
        keys,
        deadline,
        (location, part) ->
            sendOnce(location, rpc, context -> builder.request(context, part), deadline).isServed()
                ? Next.DONE
                : Next.RETRY);
  }

  /// Runs cleanup in the background. If it fails, other transactions resolve the leftover locks.
  void runInBackground(Runnable task) {
    cluster.later(ignoringFailures(task));
  }

  /// The same after a delay.
  void runInBackground(Duration delay, Runnable task) {
    cluster.later(delay, ignoringFailures(task));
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

  /// Runs an action on all keys, grouped by Region, with the groups in parallel.
  void forEachRegion(Collection<ByteString> keys, CallDeadline deadline, RegionAction action) {
    forEachRegion(keys, ByteString::size, deadline, action);
  }

  /// The same, where `size` gives the bytes that a key adds to a request.
  void forEachRegion(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action) {
    if (keys.isEmpty()) {
      return;
    }
    var firstError = new AtomicReference<@Nullable CairnException>();
    runGrouped(keys, size, deadline, action, firstError);
    var failure = firstError.get();
    if (failure != null) {
      throw failure;
    }
  }

  private void runGrouped(
      Collection<ByteString> keys,
      ToIntFunction<ByteString> size,
      CallDeadline deadline,
      RegionAction action,
      AtomicReference<@Nullable CairnException> firstError) {
    var backoff = backoff();
    try {
      while (true) {
        var groups = groupByRegion(keys, size, deadline);
        if (groups.size() > 1) {
          // Propagate the trace context to the other threads.
          var span = io.opentelemetry.context.Context.current();
          var tasks = new ArrayList<Runnable>();
          groups.forEach(group ->
              tasks.add(
                  span.wrap(() -> runGrouped(group.keys(), size, deadline, action, firstError))));
          cluster.atOnce(tasks);
          return;
        }
        if (action.run(groups.get(0).location(), groups.get(0).keys()) == Next.DONE) {
          return;
        }
        sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException failure) {
      firstError.compareAndSet(null, failure);
    }
  }

  private record KeyGroup(RegionLocation location, List<ByteString> keys) {}

  private List<KeyGroup> groupByRegion(
      Collection<ByteString> keys, ToIntFunction<ByteString> size, CallDeadline deadline) {
    var byRegion = new LinkedHashMap<RegionLocation, List<ByteString>>();
    for (var key : keys) {
      byRegion
          .computeIfAbsent(locate(codec.toStored(key), deadline), location -> new ArrayList<>())
          .add(key);
    }
    var groups = new ArrayList<KeyGroup>();
    byRegion.forEach((location, all) -> {
      int first = 0;
      long bytes = 0;
      for (int i = 0; i < all.size(); i++) {
        long added = (long) size.applyAsInt(all.get(i)) + KEY_OVERHEAD_BYTES;
        if (i > first && bytes + added > REQUEST_BYTES_MAX) {
          groups.add(new KeyGroup(location, all.subList(first, i)));
          first = i;
          bytes = 0;
        }
        bytes += added;
      }
      groups.add(new KeyGroup(location, all.subList(first, all.size())));
    });
    return groups;
  }
}
