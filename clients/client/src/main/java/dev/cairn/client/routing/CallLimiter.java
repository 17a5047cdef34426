package dev.cairn.client.routing;

import com.google.common.math.IntMath;
import com.google.protobuf.MessageLite;
import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.admission.AdmissionQueue;
import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.admission.Precedence;
import dev.cairn.base.admission.Work;
import dev.cairn.base.env.BriefLock;
import dev.cairn.base.env.Clock;
import dev.cairn.client.error.UnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// The client's concurrency limits: an [AdmissionQueue] for each store and kind of call, so that a
/// slow store or slow writes do not hold back other calls. Thread-safe.
///
/// A permit covers requests and the waits between their retries, but never the application's code.
/// So idle transactions hold none, and a nested call does not wait for its caller.
///
/// While calls move large values, they take turns in another queue, whose first limit is low. A
/// limit for small values would put gigabytes in flight, and every attempt would time out.
public final class CallLimiter {
  /// The delay is below that of stores, because a call is cheaper to refuse before it is sent.
  public static final AdmissionPolicy POLICY =
      new AdmissionPolicy(8, 256, Duration.ofMillis(40), 131_072, /* knowsDeadlines= */ true);

  /// Calls take turns for values of this size.
  public static final int LARGE_VALUE_BYTES = LargeValues.BYTES_MIN;

  /// An estimate for the first limit, since an admitted transaction runs to its end.
  private static final int REQUESTS_PER_TRANSACTION = 4;

  private static final int LARGE_VALUES_LIMIT_INITIAL = 8;

  /// Lowers the minimum, because a small store cannot receive eight large values at once.
  private static final int LARGE_VALUES_DIVISOR = 4;

  /// The names of functions may come from an application's users. Further ones share a limit.
  private static final int FUNCTIONS_MAX = 256;

  private static final Kind OTHER_FUNCTIONS = new Kind("other functions");

  private final AdmissionPolicy policy;
  private final Clock clock;
  private final BiConsumer<Duration, Runnable> timers;
  private final ClientMetrics metrics;
  private final Map<QueueId, AdmissionQueue> queues = new ConcurrentHashMap<>();
  private final Map<QueueId, AdmissionQueue> largeValueQueues = new ConcurrentHashMap<>();
  private final LargeValues<QueueId> largeValues = new LargeValues<>();
  private final Map<String, Kind> functions = new ConcurrentHashMap<>();

  /// The refusals of which each store has not been told yet.
  private final Map<QueueId, AtomicInteger> unreported = new ConcurrentHashMap<>();

  /// Calls that share a limit. Besides the constants, each function is a kind.
  public record Kind(String name) {
    /// Reads of one key, raw or in a snapshot.
    public static final Kind READ = new Kind("read");

    /// Reads of several keys, raw or in a snapshot.
    public static final Kind SCAN = new Kind("scan");

    /// Raw writes of one key.
    public static final Kind WRITE = new Kind("write");

    /// Raw writes of several keys.
    public static final Kind BATCH = new Kind("batch");

    /// All requests of transactions.
    public static final Kind TRANSACTION = new Kind("transaction");

    /// Whole commits of large values, by transactions without locks.
    public static final Kind LARGE_COMMIT = new Kind("large commit");

    /// The same by transactions that hold locks.
    public static final Kind LARGE_LOCKED_COMMIT = new Kind("large locked commit");
  }

  private record QueueId(Kind kind, long store) {}

  /// Where a call counts. An unknown store or Region has the id 0.
  public record Destination(Kind kind, long store, long region) {
    /// The leader of a Region.
    public static Destination of(Kind kind, @Nullable RegionLocation location) {
      return location == null
          ? new Destination(kind, 0, 0)
          : new Destination(kind, location.leader().getStoreId(), location.region().getId());
    }

    /// The store of a request, unless that was chosen at random for lack of a leader.
    public static Destination of(Kind kind, Target target) {
      return target.location().hasLeader()
          ? new Destination(kind, target.store(), target.location().region().getId())
          : of(kind, target.location());
    }
  }

  /// `timers` runs a task after a delay.
  public CallLimiter(
      AdmissionPolicy policy,
      Clock clock,
      BiConsumer<Duration, Runnable> timers,
      ClientMetrics metrics) {
    this.policy = policy;
    this.clock = clock;
    this.timers = timers;
    this.metrics = metrics;
  }

  /// A limiter under which no call waits.
  static CallLimiter unlimited(Clock clock) {
    int all = Integer.MAX_VALUE;
    var policy = new AdmissionPolicy(all, all, POLICY.delayTarget(), 0, /* knowsDeadlines= */ true);
    return new CallLimiter(policy, clock, (delay, task) -> {}, ClientMetrics.NONE);
  }

  /// The kind of a function's calls.
  public Kind functionKind(String name) {
    return !functions.containsKey(name) && functions.size() < FUNCTIONS_MAX
        ? functions.computeIfAbsent(name, Kind::new)
        : functions.getOrDefault(name, OTHER_FUNCTIONS);
  }

  private AdmissionQueue queue(Destination to) {
    var id = new QueueId(to.kind, to.store);
    boolean isLarge = largeValues.isRecent(id);
    var all = isLarge ? largeValueQueues : queues;
    var queue = all.get(id);
    return queue != null
        ? queue
        : all.computeIfAbsent(
            id,
            key ->
                new AdmissionQueue(
                    policyOf(key.kind, isLarge), clock::monotonicNanos, timers, new BriefLock()));
  }

  private AdmissionPolicy policyOf(Kind kind, boolean isLarge) {
    int requests = kind.equals(Kind.TRANSACTION) ? REQUESTS_PER_TRANSACTION : 1;
    int lowest =
        isLarge ? Math.max(1, policy.limitMin() / LARGE_VALUES_DIVISOR) : policy.limitMin();
    int first =
        Math.max(lowest, isLarge ? LARGE_VALUES_LIMIT_INITIAL : policy.limitInitial() / requests);
    return new AdmissionPolicy(
        lowest, first, policy.delayTarget(), policy.waitersMax(), policy.knowsDeadlines());
  }

  /// Whether recent calls of this kind to this store have moved large values.
  public boolean hasLargeValues(Destination to) {
    return largeValues.isRecent(new QueueId(to.kind, to.store));
  }

  /// Takes the size of a value, before the call that writes it is admitted.
  public void beforeWrite(Destination to, int valueBytes) {
    if (valueBytes >= LargeValues.BYTES_MIN) {
      largeValues.onTransfer(new QueueId(to.kind, to.store), valueBytes);
    }
  }

  /// Takes a response without a Region error.
  public void onServed(Destination to, Object response) {
    if (response instanceof MessageLite message) {
      largeValues.onTransfer(new QueueId(to.kind, to.store), message.getSerializedSize());
    }
  }

  /// Admits a call, or returns null if it has to [wait][#enqueue].
  public @Nullable Permit tryAcquire(Destination to) {
    return queue(to).tryAcquire(to.region, 1);
  }

  /// Counts a request of a call or transaction that has been admitted.
  public Permit force(Destination to) {
    return queue(to).force(to.region, 1);
  }

  /// Queues a call. `callback` gets a permit, or null if the call must fail with a [#refusal].
  public void enqueue(
      Destination to,
      Precedence precedence,
      CallDeadline deadline,
      Consumer<@Nullable Permit> callback) {
    queue(to).enqueue(new Work(to.region, 1, precedence, deadline.remaining()), callback);
  }

  /// Counts a call that was not admitted, and returns its exception.
  public UnavailableException refusal(String operation, Destination to) {
    metrics.onRequestFailure("overloaded");
    var id = new QueueId(to.kind, to.store);
    // Only a read of the map is certain to take no monitor; see BriefLock.
    var count = unreported.get(id);
    if (count == null) {
      count = unreported.computeIfAbsent(id, key -> new AtomicInteger());
    }
    count.accumulateAndGet(1, IntMath::saturatedAdd);
    return UnavailableException.withoutStackTrace(
        operation
            + " was not sent, because it would have timed out behind other calls"
            + (to.store == 0 ? "" : " to store " + to.store)
            + "; the cluster is overloaded or partly unavailable, or a quota is used up");
  }

  /// Adds the refusals since the previous request to a context, so that the store can show them.
  public Context.Builder reportRefusals(Destination to, Context.Builder context) {
    var count =
        unreported.isEmpty() || to.store == 0
            ? null
            : unreported.get(new QueueId(to.kind, to.store));
    return count == null || count.get() == 0
        ? context
        : context.setCairnShedCalls(count.getAndSet(0));
  }

  /// What a response with this Region error says about the load.
  public static Result resultOf(@Nullable Error error) {
    if (error == null) {
      return Result.SERVED;
    }
    if (error.getServerIsBusy().getCairnIsQuota()) {
      // The store is responsive, and may still serve this tenant's other requests.
      return Result.SERVED_UNTIMED;
    }
    return error.hasServerIsBusy() ? Result.OVERLOADED : Result.OTHER;
  }

  /// The result of a request that got no response.
  public static Result resultOfNoResponse(CallDeadline call) {
    return call.isSpeculative() ? Result.OTHER : Result.OVERLOADED;
  }
}
