package dev.cairn.server.admission;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import kvproto.kvrpcpb.Context;

/// Orders the tasks of a pool by weighted fair queuing. The tasks of one resource group and
/// [RequestPriority] form a flow. Busy flows get the pool's time in proportion to their weights,
/// however many tasks each has queued, so none starves. Thread-safe.
public final class FairQueue {
  /// Clients choose the names of groups. Further ones share a flow.
  private static final int FLOWS_MAX = 256;

  /// What a task is assumed to take until it has run.
  private static final long ESTIMATE_NANOS = 1_000_000;

  private final Loops.Pool pool;
  private final Clock clock;

  /// Those with queued or running tasks.
  private final Map<FlowId, Flow> flows = new LinkedHashMap<>();

  private long virtualNow;

  private record FlowId(String group, RequestPriority priority) {}

  private static final class Flow {
    final FlowId id;
    final Deque<Runnable> queued = new ArrayDeque<>();
    int running;

    /// The time that it has used, divided by its weight.
    long virtualTime;

    Flow(FlowId id, long virtualTime) {
      this.id = id;
      this.virtualTime = virtualTime;
    }

    long cost(long nanos) {
      return nanos / id.priority.weight();
    }

    long nextFinish() {
      return virtualTime + cost(ESTIMATE_NANOS);
    }
  }

  public FairQueue(Loops.Pool pool, Clock clock) {
    this.pool = pool;
    this.clock = clock;
  }

  /// Queues a task of the request with this context. Returns false if the pool refuses it.
  public boolean tryExecute(Context context, Runnable task) {
    return tryAdd(
        new FlowId(
            context.getResourceControlContext().getResourceGroupName(),
            RequestPriority.of(context)),
        task);
  }

  /// The pool gets one turn for each task, and the turn picks the task.
  private synchronized boolean tryAdd(FlowId id, Runnable task) {
    var bounded =
        flows.size() < FLOWS_MAX || flows.containsKey(id) ? id : new FlowId("", id.priority);
    var flow = flows.computeIfAbsent(bounded, key -> new Flow(key, virtualNow));
    if (flow.queued.isEmpty()) {
      flow.virtualTime = Math.max(flow.virtualTime, virtualNow);
    }
    flow.queued.add(task);
    if (pool.tryExecute(this::runNext)) {
      return true;
    }
    flow.queued.removeLast();
    removeIfIdle(flow);
    return false;
  }

  private void runNext() {
    Flow flow;
    Runnable task;
    synchronized (this) {
      flow = mostUrgent();
      task = flow.queued.remove();
      flow.running++;
      virtualNow = Math.max(virtualNow, flow.virtualTime);
      flow.virtualTime = flow.nextFinish();
    }
    long start = clock.monotonicNanos();
    try {
      task.run();
    } finally {
      onFinished(flow, clock.monotonicNanos() - start);
    }
  }

  private Flow mostUrgent() {
    Flow best = null;
    for (var flow : flows.values()) {
      if (!flow.queued.isEmpty() && (best == null || flow.nextFinish() < best.nextFinish())) {
        best = flow;
      }
    }
    return Invariant.present(best, "task for a turn of the pool");
  }

  private synchronized void onFinished(Flow flow, long nanos) {
    flow.virtualTime += flow.cost(nanos) - flow.cost(ESTIMATE_NANOS);
    flow.running--;
    // Otherwise a client with one request at a time would start each at the same virtual time.
    if (flow.running == 0 && flow.queued.isEmpty()) {
      virtualNow += nanos / flows.keySet().stream().mapToInt(id -> id.priority.weight()).sum();
    }
    removeIfIdle(flow);
  }

  private void removeIfIdle(Flow flow) {
    if (flow.running == 0 && flow.queued.isEmpty()) {
      flows.remove(flow.id);
    }
  }
}
