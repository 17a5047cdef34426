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
final class Regions {
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(4);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(400);
  private static final String NO_TIMESTAMP = "cannot get a timestamp from PD";

  private final TxnCluster cluster;
  private final Clock clock;
  private final Dice dice;
  private final Tracer tracer;
  private final Places places = new Places();

  /// The latest error of any transaction of this client, reported when one times out.
  private volatile String trouble = "no error was recorded";

  Regions(TxnCluster cluster, Clock clock, Dice dice, Tracer tracer) {
    this.cluster = cluster;
    this.clock = clock;
    this.dice = dice;
    this.tracer = tracer;
  }

  /// The result of one attempt.
  sealed interface Attempt<R> {
    /// The Region served the request.
    record Answered<R>(R answer) implements Attempt<R> {}

    /// The request was certainly not executed.
    record Refused<R>() implements Attempt<R> {}

    /// The request may have been executed, or may still be.
    record Open<R>() implements Attempt<R> {}
  }

  /// An action on some keys of one Region.
  interface Visit {
    Next at(Place place, List<ByteString> keys);
  }

  /// What to do with the keys after an action.
  enum Next {
    /// They are finished.
    DONE,
    /// Regroup them by Region and retry.
    AGAIN
  }

  Deadline within(Duration time) {
    return Deadline.in(time, clock);
  }

  /// Monotonic time.
  long nanos() {
    return clock.monotonicNanos();
  }

  void rest(Duration time) {
    cluster.pause(time);
  }

  Backoff backoff() {
    return new Backoff(BACKOFF_FIRST, BACKOFF_MAX, dice);
  }

  /// Sleeps before a retry; throws if the deadline has passed.
  void pause(Duration time, Deadline deadline) {
    check(deadline);
    cluster.pause(deadline.remainingAtMost(time));
  }

  private void check(Deadline deadline) {
    if (deadline.expired()) {
      throw new CairnException(
          ErrorCode.REQUEST_FAILED, "transaction timed out; last error: " + trouble);
    }
  }

  /// Records the cause of a retry for the timeout message.
  void heard(String obstacle) {
    trouble = obstacle;
  }

  /// Gets a new timestamp from PD.
  long timestamp(Deadline deadline) {
    return ofPd(cluster::timestamp, deadline);
  }

  /// Gets the GC safe point from PD.
  long safePoint(Deadline deadline) {
    return ofPd(cluster::safePoint, deadline);
  }

  private long ofPd(Supplier<OptionalLong> question, Deadline deadline) {
    var backoff = backoff();
    while (true) {
      var timestamp = question.get();
      if (timestamp.isPresent()) {
        return timestamp.getAsLong();
      }
      heard(NO_TIMESTAMP);
      pause(backoff.next(), deadline);
    }
  }

  /// Finds a key's Region. Every request starts here, so the deadline check bounds all retry loops.
  Place locate(Key stored, Deadline deadline) {
    check(deadline);
    var known = places.find(stored);
    return known == null ? askPd(stored, deadline) : known;
  }

  private Place askPd(Key stored, Deadline deadline) {
    var backoff = backoff();
    while (true) {
      var known = places.find(stored);
      if (known != null) {
        return known;
      }
      cluster.region(stored).ifPresent(led -> places.keep(Place.of(led.region(), led.leader())));
      if (places.find(stored) == null) {
        heard("PD returned no Region for key " + stored);
        pause(backoff.next(), deadline);
      }
    }
  }

  /// Sends a request to a Region once.
  ///
  /// @param request builds the request from its context
  <Q, R> Attempt<R> ask(
      Place place, Rpc<Q, R> rpc, Function<Context.Builder, Q> request, Deadline deadline) {
    var peer = toAsk(place);
    Reply<R> reply;
    try (var call = Call.begin(tracer, rpc.name())) {
      var whole = request.apply(call.mark(place.context(peer)));
      reply = cluster.send(peer, rpc, whole, deadline.remainingAtMost(ATTEMPT_MAX));
    }
    return judge(place, peer, rpc, reply);
  }

  private Peer toAsk(Place place) {
    return place.hasLeader() ? place.leader() : anyPeer(place);
  }

  private <R> Attempt<R> judge(Place place, Peer peer, Rpc<?, R> rpc, Reply<R> reply) {
    return switch (reply) {
      case Reply.Answered<R>(var answer) -> {
        var refusal = rpc.refusal(answer);
        if (refusal == null) {
          if (!place.hasLeader()) {
            places.leads(place, peer);
          }
          yield new Attempt.Answered<>(answer);
        }
        heard(refusal.getMessage());
        places.learn(place, refusal);
        yield refusal.hasStaleCommand() || refusal.hasUndeterminedResult()
            ? new Attempt.Open<>()
            : new Attempt.Refused<>();
      }
      case Reply.NotSent<R> _ -> {
        heard("store " + peer.getStoreId() + " is unreachable");
        elsewhere(place);
        yield new Attempt.Refused<>();
      }
      case Reply.Lost<R> _ -> {
        heard("store " + peer.getStoreId() + " did not respond");
        elsewhere(place);
        yield new Attempt.Open<>();
      }
    };
  }

  /// Builds a request for keys of one Region.
  interface Asking<Q> {
    /// Must not block.
    Q request(Context.Builder context, List<ByteString> keys);
  }

  /// The result of one attempt for the keys of one Region.
  record Part<R>(List<ByteString> keys, Attempt<R> attempt) {}

  /// Gets a timestamp and sends one request to each Region of the keys. The thread that receives
  /// the timestamp sends them, which saves a thread switch.
  ///
  /// @param beginning receives the timestamp once; may run on another thread and must not block
  /// @param aside receives the responses while the caller wakes up, if all Regions served their
  ///   requests; may run on another thread and must not block
  <Q, R> List<Part<R>> open(
      Collection<ByteString> keys,
      Rpc<Q, R> rpc,
      Function<Long, Asking<Q>> beginning,
      Consumer<List<R>> aside,
      Deadline deadline) {
    var groups = List.copyOf(byPlace(List.copyOf(keys), deadline).entrySet());
    var peers = groups.stream().map(group -> toAsk(group.getKey())).toList();
    var calls = new ConcurrentLinkedQueue<Call>();
    Function<Long, List<Q>> requests =
        timestamp -> {
          var asking = beginning.apply(timestamp);
          var all = new ArrayList<Q>();
          for (int i = 0; i < peers.size(); i++) {
            var group = groups.get(i);
            var call = Call.begin(tracer, rpc.name());
            calls.add(call);
            var context = call.mark(group.getKey().context(peers.get(i)));
            all.add(asking.request(context, group.getValue()));
          }
          return all;
        };
    Consumer<List<Reply<R>>> heard =
        replies -> {
          var answers = answers(rpc, replies);
          if (answers.size() == replies.size()) {
            aside.accept(answers);
          }
        };
    var span = io.opentelemetry.context.Context.current();
    var backoff = backoff();
    while (true) {
      List<Reply<R>> replies;
      try {
        var patience = deadline.remainingAtMost(ATTEMPT_MAX);
        replies =
            cluster.open(
                peers, rpc, span.wrapFunction(requests), span.wrapConsumer(heard), patience);
      } finally {
        calls.forEach(Call::close);
      }
      if (!replies.isEmpty()) {
        var parts = new ArrayList<Part<R>>();
        for (int i = 0; i < peers.size(); i++) {
          var group = groups.get(i);
          var attempt = judge(group.getKey(), peers.get(i), rpc, replies.get(i));
          parts.add(new Part<>(group.getValue(), attempt));
        }
        return parts;
      }
      heard(NO_TIMESTAMP);
      pause(backoff.next(), deadline);
    }
  }

  /// The responses that have no Region error.
  private static <R> List<R> answers(Rpc<?, R> rpc, List<Reply<R>> replies) {
    var answers = new ArrayList<R>();
    for (var reply : replies) {
      if (reply instanceof Reply.Answered<R>(var answer) && rpc.refusal(answer) == null) {
        answers.add(answer);
      }
    }
    return answers;
  }

  private Peer anyPeer(Place place) {
    return place.region().getPeers(dice.nextInt(place.region().getPeersCount()));
  }

  /// After a peer fails to respond, the next attempt tries a random peer, and then asks PD.
  private void elsewhere(Place place) {
    if (place.hasLeader()) {
      places.leads(place, Peer.getDefaultInstance());
    } else {
      places.forget(place);
    }
  }

  /// Sends an idempotent request to a key's Region, retrying until it is served.
  <Q, R> R askAt(
      ByteString key, Rpc<Q, R> rpc, Function<Context.Builder, Q> request, Deadline deadline) {
    var stored = StoredKeys.of(key);
    var backoff = backoff();
    while (true) {
      if (ask(locate(stored, deadline), rpc, request, deadline)
          instanceof Attempt.Answered<R>(var answer)) {
        return answer;
      }
      pause(backoff.next(), deadline);
    }
  }

  /// Runs cleanup in the background. If it fails, other transactions resolve the leftover locks.
  void later(Runnable task) {
    Runnable quietly =
        () -> {
          try {
            task.run();
          } catch (CairnException late) {
            if (late.code() != ErrorCode.REQUEST_FAILED) {
              throw late;
            }
          }
        };
    cluster.later(io.opentelemetry.context.Context.current().wrap(quietly));
  }

  /// Runs an action on all keys, grouped by Region, with the Regions in parallel.
  void everywhere(Collection<ByteString> keys, Deadline deadline, Visit visit) {
    if (keys.isEmpty()) {
      return;
    }
    var late = new AtomicReference<@Nullable CairnException>();
    visitAll(List.copyOf(keys), deadline, visit, late);
    var failure = late.get();
    if (failure != null) {
      throw failure;
    }
  }

  private void visitAll(
      List<ByteString> keys,
      Deadline deadline,
      Visit visit,
      AtomicReference<@Nullable CairnException> late) {
    var backoff = backoff();
    try {
      while (true) {
        var groups = byPlace(keys, deadline);
        if (groups.size() > 1) {
          var tasks = new ArrayList<Runnable>();
          // Propagate the trace context to the other threads.
          var span = io.opentelemetry.context.Context.current();
          groups
              .values()
              .forEach(part -> tasks.add(span.wrap(() -> visitAll(part, deadline, visit, late))));
          cluster.atOnce(tasks);
          return;
        }
        var only = groups.firstEntry();
        if (visit.at(only.getKey(), only.getValue()) == Next.DONE) {
          return;
        }
        pause(backoff.next(), deadline);
      }
    } catch (CairnException failure) {
      late.compareAndSet(null, failure);
    }
  }

  private SequencedMap<Place, List<ByteString>> byPlace(List<ByteString> keys, Deadline deadline) {
    var groups = new LinkedHashMap<Place, List<ByteString>>();
    for (var key : keys) {
      groups.computeIfAbsent(locate(StoredKeys.of(key), deadline), _ -> new ArrayList<>()).add(key);
    }
    return groups;
  }
}
