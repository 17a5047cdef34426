package dev.cairn.server.admission;

import dev.cairn.base.admission.AdmissionPolicy;
import dev.cairn.base.admission.AdmissionQueue;
import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.admission.Precedence;
import dev.cairn.base.admission.Work;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.server.admission.Demand.Kind;
import dev.cairn.server.admission.Demand.Stage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Decides when a store starts each request, with one [AdmissionQueue] for writes, one for point
/// reads, one for each function, and one for the scans of each resource group. A refused request
/// has had no effect. Thread-safe.
public final class StoreAdmission {
  /// client-go states deadlines of 20 s or more, whatever its caller's is. The queue is shorter
  /// than the number of commands at which a BatchCommands stream is no longer read.
  public static final AdmissionPolicy POLICY =
      new AdmissionPolicy(64, 512, Duration.ofMillis(80), 4_096, /* knowsDeadlines= */ false);

  /// Allows a wait of 2 s. client-go sleeps about that long after ServerIsBusy.
  private static final Duration TIME_LEFT_MAX = Duration.ofMillis(2_500);

  /// A request costs 1, and 1 more for each this many bytes.
  private static final int BYTES_PER_COST = 4 << 10;

  /// So that one large write leaves room for others.
  private static final int COST_MAX = 56;

  /// Waiting requests get one of this many parts of the memory quota.
  private static final int WAITING_MEMORY_DIVISOR = 3;

  /// Clients choose the names of resource groups and functions. Further ones, and long ones, share
  /// a queue.
  private static final int GROUPS_MAX = 256;

  private static final int GROUP_NAME_LENGTH_MAX = 256;

  private static final long BACKOFF_MILLIS = 200;
  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;

  private final AdmissionPolicy policy;
  private final Dependencies dependencies;
  private final AdmissionQueue writes;
  private final AdmissionQueue pointReads;
  private final Map<String, AdmissionQueue> functions = new ConcurrentHashMap<>();
  private final Map<String, AdmissionQueue> scansByGroup = new ConcurrentHashMap<>();
  private final RecentTransactions transactions = new RecentTransactions();
  private final BottleneckEstimator bottlenecks;
  private final AtomicLong waitingBytes = new AtomicLong();

  /// @param timers runs a task after a delay
  /// @param callingThread an executor that continues a request where it is being dispatched now
  public record Dependencies(
      ReplicatedKv kv,
      Clock clock,
      BiConsumer<Duration, Runnable> timers,
      Supplier<Executor> callingThread,
      MemoryQuota memory,
      ShedLoad shed,
      BottleneckEstimator.DiskLoad disk) {}

  /// One request. Admission calls either `start` or `refuse`.
  public interface Request {
    /// @param onEnd must be called when the request ends
    void start(Consumer<Result> onEnd);

    void refuse(RegionError error);

    /// Whether its client has gone.
    boolean isCancelled();
  }

  public StoreAdmission(AdmissionPolicy policy, Dependencies dependencies) {
    this.policy = policy;
    this.dependencies = dependencies;
    this.writes = newQueue();
    this.pointReads = newQueue();

    this.bottlenecks =
        new BottleneckEstimator(dependencies.disk, dependencies.clock.monotonicNanos());
  }

  private AdmissionQueue newQueue() {
    return new AdmissionQueue(
        policy, dependencies.clock::monotonicNanos, dependencies.timers, new ReentrantLock());
  }

  /// The number of requests that wait for admission.
  public int waiting() {
    return Stream.of(List.of(writes, pointReads), functions.values(), scansByGroup.values())
        .flatMap(Collection::stream)
        .mapToInt(AdmissionQueue::waiting)
        .sum();
  }

  /// Starts or refuses a request, now or later.
  public void admit(Demand demand, TimeDetails stages, Request request) {
    var context = demand.context();
    if (context.getCairnShedCalls() > 0 && !stages.isDelayedByQuota()) {
      countClientRefusals(demand);
    }
    var queue = queueOf(demand);
    long region = context.getRegionId();
    if (demand.stage() == Stage.SETTLING) {
      start(demand, stages, request, queue.force(region, cost(demand)));
    } else if (startsTransactionUnderOverload(demand)) {
      enqueue(writes, demand, stages, request);
    } else if (demand.kind() == Kind.POINT_READ && !queue.isFull()) {
      startPointRead(demand, request);
    } else {
      var permit = queue.tryAcquire(region, cost(demand));
      if (permit == null) {
        enqueue(queue, demand, stages, request);
      } else {
        start(demand, stages, request, permit);
      }
    }
  }

  /// Whether a point read outside a transaction may start without [#admit]. If it does not finish
  /// on the calling thread, [#countPointRead] must follow.
  public boolean canStartPointRead(Context context) {
    return context.getCairnShedCalls() == 0 && !pointReads.isFull();
  }

  /// Counts a point read that is running already.
  public Permit countPointRead(Context context) {
    return pointReads.force(context.getRegionId(), 1);
  }

  /// They count only if requests wait here. Otherwise the cause is the client or the network.
  private void countClientRefusals(Demand demand) {
    var bottleneck = bottleneck(demand);
    if (bottleneck != Bottleneck.UNKNOWN) {
      dependencies.shed.record(bottleneck, demand.context().getCairnShedCalls());
    }
  }

  /// While writes wait for CPU, a transaction waits behind them before its first read. Its reads
  /// would otherwise use that CPU, only for its commit to be refused.
  private boolean startsTransactionUnderOverload(Demand demand) {
    return demand.kind() == Kind.POINT_READ
        && demand.startTs() != 0
        && writes.isFull()
        && !transactions.contains(demand.startTs())
        && bottlenecks.ofWrites(writes.latency()) == Bottleneck.CPU;
  }

  /// Most point reads finish on the calling thread, and then take no lock here.
  private void startPointRead(Demand demand, Request request) {
    transactions.add(demand.startTs());
    var end = new CompletableFuture<Result>();
    request.start(end::complete);
    if (!end.isDone()) {
      var _ = end.thenAccept(countPointRead(demand.context())::release);
    }
  }

  private void start(Demand demand, TimeDetails stages, Request request, Permit permit) {
    transactions.add(demand.startTs());
    if (demand.kind() == Kind.LOCK) {
      // It has run or is parked when `start` returns.
      request.start(_ -> {});
      permit.release(Result.OTHER);
    } else if (demand.kind() == Kind.WRITE) {
      startWrite(demand, stages, request, permit);
    } else {
      request.start(permit::release);
    }
  }

  private void startWrite(Demand demand, TimeDetails stages, Request request, Permit permit) {
    if (demand.stage() != Stage.SETTLING) {
      stages.setTimeout(timeout(demand));
    }
    request.start(result -> {
      if (stages.isDropped()) {
        dependencies.shed.record(bottleneck(demand));
      } else if (result == Result.SERVED) {
        bottlenecks.onWriteServed(stages, dependencies.clock.monotonicNanos());
      }
      permit.release(stages.isDropped() ? Result.OVERLOADED : result);
    });
  }

  private void enqueue(AdmissionQueue queue, Demand demand, TimeDetails stages, Request request) {
    long region = demand.context().getRegionId();
    // Requests that are stuck on a hung disk keep their permits.
    var redirect = dependencies.kv.redirect(region);
    long bytes = (long) demand.bytes() + MemoryQuota.OVERHEAD_BYTES;
    if (redirect != null || !tryReserve(bytes)) {
      request.refuse(redirect != null ? redirect : shed(demand));
      return;
    }
    var thread = dependencies.callingThread.get();
    queue.enqueue(
        new Work(region, cost(demand), precedence(demand), timeLeft(demand)),
        permit ->
            thread.execute(() -> {
              waitingBytes.addAndGet(-bytes);
              dependencies.memory.release(bytes);
              stages.begun();
              onTurn(queue, demand, stages, request, permit);
            }));
  }

  private boolean tryReserve(long bytes) {
    var memory = dependencies.memory;
    if (waitingBytes.get() >= memory.bytesMax() / WAITING_MEMORY_DIVISOR
        || !memory.tryAcquire(bytes)) {
      return false;
    }
    waitingBytes.addAndGet(bytes);
    return true;
  }

  private void onTurn(
      AdmissionQueue queue,
      Demand demand,
      TimeDetails stages,
      Request request,
      @Nullable Permit permit) {
    if (permit == null) {
      var redirect = dependencies.kv.redirect(demand.context().getRegionId());
      request.refuse(redirect != null ? redirect : shed(demand));
    } else if (request.isCancelled()) {
      permit.release(Result.OTHER);
      request.refuse(shed(demand));
    } else if (queue.equals(writes)
        && demand.kind() != Kind.WRITE
        && demand.stage() == Stage.UNKNOWN) {
      // The first read or lock. Its permit stands for the transaction's write, which is yet to
      // come.
      permit.keepBriefly();
      transactions.add(demand.startTs());
      request.start(_ -> {});
    } else {
      start(demand, stages, request, permit);
    }
  }

  private RegionError shed(Demand demand) {
    var bottleneck = bottleneck(demand);
    dependencies.shed.record(bottleneck);
    return new RegionError.ServerBusy(
        "this store is overloaded (bottleneck: " + bottleneck.label() + ")", BACKOFF_MILLIS);
  }

  private Bottleneck bottleneck(Demand demand) {
    var latency = queueOf(demand).latency();
    return switch (demand.kind()) {
      case WRITE, LOCK -> bottlenecks.ofWrites(latency);
      case SCAN, FUNCTION -> bottlenecks.ofReads(latency);
      case POINT_READ ->
          demand.startTs() == 0 || pointReads.isFull()
              ? bottlenecks.ofReads(latency)
              : bottlenecks.ofWrites(writes.latency());
    };
  }

  private AdmissionQueue queueOf(Demand demand) {
    return switch (demand.kind()) {
      case WRITE, LOCK -> writes;
      case POINT_READ -> pointReads;
      case FUNCTION -> queueOf(demand.group(), functions);
      case SCAN -> queueOf(demand.group(), scansByGroup);
    };
  }

  private AdmissionQueue queueOf(String group, Map<String, AdmissionQueue> queues) {
    boolean hasOwn =
        queues.containsKey(group)
            || (queues.size() < GROUPS_MAX && group.length() <= GROUP_NAME_LENGTH_MAX);
    return queues.computeIfAbsent(hasOwn ? group : "", _ -> newQueue());
  }

  private Precedence precedence(Demand demand) {
    boolean hasBegun = demand.stage() == Stage.BEGUN || transactions.contains(demand.startTs());
    return switch (RequestPriority.of(demand.context())) {
      case HIGH -> Precedence.BEGUN;
      case NORMAL -> hasBegun ? Precedence.BEGUN : Precedence.NEW;
      case LOW, BACKGROUND -> Precedence.BACKGROUND;
    };
  }

  private static int cost(Demand demand) {
    return Math.min(COST_MAX, 1 + demand.bytes() / BYTES_PER_COST);
  }

  /// The field is unsigned, and 0 means no limit.
  private static Duration timeout(Demand demand) {
    long millis = demand.context().getMaxExecutionDurationMs();
    return Duration.ofMillis(
        millis > 0 ? Math.min(millis, TIMEOUT_MILLIS_MAX) : TIMEOUT_MILLIS_MAX);
  }

  /// A read with a busy threshold would rather go to another replica than wait for longer.
  private static Duration timeLeft(Demand demand) {
    long millis = Math.min(timeout(demand).toMillis(), TIME_LEFT_MAX.toMillis());
    long threshold = demand.context().getBusyThresholdMs();
    return Duration.ofMillis(threshold > 0 ? Math.min(millis, 2 * threshold) : millis);
  }
}
