package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.txn.TxnCluster.Reply;
import dev.cairn.net.channel.Backoff;
import dev.cairn.net.channel.Deadline;
import io.opentelemetry.api.trace.Tracer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Routes requests to the Regions of their keys and retries on Region errors. Throws
/// [CairnException] when the deadline passes. Thread-safe.
final class RegionRequestSender {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(4);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(400);
  private static final String NO_TIMESTAMP = "cannot get a timestamp from PD";

  private final TxnCluster cluster;
  private final Clock clock;
  private final Dice random;
  private final Tracer tracer;
  private final RegionLocationCache cache = new RegionLocationCache();

  /// The latest error of any transaction of this client, reported when one times out.
  private volatile String lastError = "no error was recorded";

  RegionRequestSender(TxnCluster cluster, Clock clock, Dice random, Tracer tracer) {
    this.cluster = cluster;
    this.clock = clock;
    this.random = random;
    this.tracer = tracer;
  }

  /// The result of one attempt.
  sealed interface Attempt<R> {
    /// The Region served the request.
    record Served<R>(R response) implements Attempt<R> {}

    /// The request was certainly not executed.
    record NotExecuted<R>() implements Attempt<R> {}

    /// The request may have been executed, or may still be.
    record Undetermined<R>() implements Attempt<R> {}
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

  Deadline deadlineIn(Duration time) {
    return Deadline.in(time, clock);
  }

  /// Monotonic time.
  long nanos() {
    return clock.monotonicNanos();
  }

  void sleep(Duration time) {
    cluster.pause(time);
  }

  Backoff backoff() {
    return new Backoff(BACKOFF_FIRST, BACKOFF_MAX, random);
  }

  /// Sleeps before a retry; throws if the deadline has passed.
  void sleepBeforeRetry(Duration time, Deadline deadline) {
    checkDeadline(deadline);
    cluster.pause(deadline.remainingAtMost(time));
  }

  private void checkDeadline(Deadline deadline) {
    if (deadline.expired()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "transaction timed out; last error: " + lastError);
    }
  }

  /// Records the cause of a retry for the timeout message.
  void recordError(String message) {
    lastError = message;
  }

  /// Gets a new timestamp from PD.
  long timestamp(Deadline deadline) {
    return retryPdCall(cluster::timestamp, deadline);
  }

  /// Gets the GC safe point from PD.
  long safePoint(Deadline deadline) {
    return retryPdCall(cluster::safePoint, deadline);
  }

  private long retryPdCall(Supplier<OptionalLong> pdCall, Deadline deadline) {
    var backoff = backoff();
    while (true) {
      var timestamp = pdCall.get();
      if (timestamp.isPresent()) {
        return timestamp.getAsLong();
      }
      recordError(NO_TIMESTAMP);
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// Finds a key's Region. Every request starts here, so the deadline check bounds all retry loops.
  RegionLocation locate(Key stored, Deadline deadline) {
    checkDeadline(deadline);
    var cached = cache.find(stored);
    return cached == null ? loadFromPd(stored, deadline) : cached;
  }

  private RegionLocation loadFromPd(Key stored, Deadline deadline) {
    var backoff = backoff();
    while (true) {
      var cached = cache.find(stored);
      if (cached != null) {
        return cached;
      }
      cluster
          .region(stored)
          .ifPresent(led -> cache.put(RegionLocation.of(led.region(), led.leader())));
      if (cache.find(stored) == null) {
        recordError("PD returned no Region for key " + stored);
        sleepBeforeRetry(backoff.next(), deadline);
      }
    }
  }

  /// Sends a request to a Region once.
  ///
  /// @param request builds the request from its context
  <Q, R> Attempt<R> sendOnce(
      RegionLocation location,
      Rpc<Q, R> rpc,
      Function<Context.Builder, Q> request,
      Deadline deadline) {
    var peer = targetPeer(location);
    Reply<R> reply;
    try (var call = RpcSpan.begin(tracer, rpc.name())) {
      var built = request.apply(call.inject(location.context(peer)));
      reply = cluster.send(peer, rpc, built, deadline.remainingAtMost(ATTEMPT_TIMEOUT));
    }
    return classifyReply(location, peer, rpc, reply);
  }

  private Peer targetPeer(RegionLocation location) {
    return location.hasLeader() ? location.leader() : anyPeer(location);
  }

  private <R> Attempt<R> classifyReply(
      RegionLocation location, Peer peer, Rpc<?, R> rpc, Reply<R> reply) {
    return switch (reply) {
      case Reply.Answered<R>(var response) -> {
        var regionError = rpc.regionError(response);
        if (regionError == null) {
          if (!location.hasLeader()) {
            cache.updateLeader(location, peer);
          }
          yield new Attempt.Served<>(response);
        }
        recordError(regionError.getMessage());
        cache.onRegionError(location, regionError);
        yield regionError.hasStaleCommand() || regionError.hasUndeterminedResult()
            ? new Attempt.Undetermined<>()
            : new Attempt.NotExecuted<>();
      }
      case Reply.NotSent<R> _ -> {
        recordError("store " + peer.getStoreId() + " is unreachable");
        onSendFailure(location);
        yield new Attempt.NotExecuted<>();
      }
      case Reply.Lost<R> _ -> {
        recordError("store " + peer.getStoreId() + " did not respond");
        onSendFailure(location);
        yield new Attempt.Undetermined<>();
      }
    };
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
      Deadline deadline) {
    var groups = List.copyOf(groupByRegion(List.copyOf(keys), deadline).entrySet());
    var peers = groups.stream().map(group -> targetPeer(group.getKey())).toList();
    var calls = new ConcurrentLinkedQueue<RpcSpan>();
    Function<Long, List<Q>> requests =
        timestamp -> {
          var builder = onTimestamp.apply(timestamp);
          var all = new ArrayList<Q>();
          for (int i = 0; i < peers.size(); i++) {
            var group = groups.get(i);
            var call = RpcSpan.begin(tracer, rpc.name());
            calls.add(call);
            var context = call.inject(group.getKey().context(peers.get(i)));
            all.add(builder.request(context, group.getValue()));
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
        var timeout = deadline.remainingAtMost(ATTEMPT_TIMEOUT);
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
          var attempt = classifyReply(group.getKey(), peers.get(i), rpc, replies.get(i));
          parts.add(new RegionAttempt<>(group.getValue(), attempt));
        }
        return parts;
      }
      recordError(NO_TIMESTAMP);
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// The responses that have no Region error.
  private static <R> List<R> responses(Rpc<?, R> rpc, List<Reply<R>> replies) {
    var responses = new ArrayList<R>();
    for (var reply : replies) {
      if (reply instanceof Reply.Answered<R>(var response) && rpc.regionError(response) == null) {
        responses.add(response);
      }
    }
    return responses;
  }

  private Peer anyPeer(RegionLocation location) {
    return location.region().getPeers(random.nextInt(location.region().getPeersCount()));
  }

  /// After a peer fails to respond, the next attempt tries a random peer, and then asks PD.
  private void onSendFailure(RegionLocation location) {
    if (location.hasLeader()) {
      cache.updateLeader(location, Peer.getDefaultInstance());
    } else {
      cache.invalidate(location);
    }
  }

  /// Sends an idempotent request to a key's Region, retrying until it is served.
  <Q, R> R sendWithRetry(
      ByteString key, Rpc<Q, R> rpc, Function<Context.Builder, Q> request, Deadline deadline) {
    var stored = StoredKeys.of(key);
    var backoff = backoff();
    while (true) {
      if (sendOnce(locate(stored, deadline), rpc, request, deadline)
          instanceof Attempt.Served<R>(var response)) {
        return response;
      }
      sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// Runs cleanup in the background. If it fails, other transactions resolve the leftover locks.
  void runInBackground(Runnable task) {
    Runnable quietly =
        () -> {
          try {
            task.run();
          } catch (CairnException error) {
            if (error.code() != ErrorCode.REQUEST_FAILED) {
              throw error;
            }
          }
        };
    cluster.later(io.opentelemetry.context.Context.current().wrap(quietly));
  }

  /// Runs an action on all keys, grouped by Region, with the Regions in parallel.
  void forEachRegion(Collection<ByteString> keys, Deadline deadline, RegionAction action) {
    if (keys.isEmpty()) {
      return;
    }
    var firstError = new AtomicReference<@Nullable CairnException>();
    runGrouped(List.copyOf(keys), deadline, action, firstError);
    var failure = firstError.get();
    if (failure != null) {
      throw failure;
    }
  }

  private void runGrouped(
      List<ByteString> keys,
      Deadline deadline,
      RegionAction action,
      AtomicReference<@Nullable CairnException> firstError) {
    var backoff = backoff();
    try {
      while (true) {
        var groups = groupByRegion(keys, deadline);
        if (groups.size() > 1) {
          var tasks = new ArrayList<Runnable>();
          // Propagate the trace context to the other threads.
          var span = io.opentelemetry.context.Context.current();
          groups
              .values()
              .forEach(part ->
                  tasks.add(span.wrap(() -> runGrouped(part, deadline, action, firstError))));
          cluster.atOnce(tasks);
          return;
        }
        var only = groups.firstEntry();
        if (action.run(only.getKey(), only.getValue()) == Next.DONE) {
          return;
        }
        sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException failure) {
      firstError.compareAndSet(null, failure);
    }
  }

  private SequencedMap<RegionLocation, List<ByteString>> groupByRegion(
      List<ByteString> keys, Deadline deadline) {
    var groups = new LinkedHashMap<RegionLocation, List<ByteString>>();
    for (var key : keys) {
      groups.computeIfAbsent(locate(StoredKeys.of(key), deadline), _ -> new ArrayList<>()).add(key);
    }
    return groups;
  }
}
