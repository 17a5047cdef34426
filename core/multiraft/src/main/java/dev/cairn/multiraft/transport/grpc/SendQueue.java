package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.rate.TokenBucket;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Queues messages for one store: a weighted fair queue by [Priority] under a bandwidth limit.
///
/// The appends to one peer form a flow that keeps its order, since the peer would reject them
/// otherwise. A flow waits in the lane of its first item, and the flows of a lane take turns.
/// Snapshots have their own streams and only queue for permission to send a chunk.
///
/// Thread-safe.
final class SendQueue {
  private static final int BATCH_MESSAGES_MAX = 256;
  private static final long BATCH_BYTES_MAX = 1L << 20;

  /// Per priority, so that catch-up cannot displace heartbeats or new entries.
  private static final long LANE_BYTES_MAX = 32L << 20;

  private static final long MESSAGE_OVERHEAD_BYTES = 96;
  private static final long RESOLVED_GROUP_BYTES = 32;
  private static final long SLICES_PER_SECOND = 100;

  private static final double BURST_SECONDS = 0.05;

  private sealed interface Payload {}

  private record Outbound(GroupMessage message) implements Payload {}

  private record Permit(Runnable grant) implements Payload {}

  private record Item(Lane lane, long bytes, Payload payload) {}

  private record PeerKey(long group, long peer) {}

  private static final class Flow {
    private final ArrayDeque<Item> items = new ArrayDeque<>(2);
    private final @Nullable PeerKey peer;
    private long term;
    private long lastIndex;

    /// The bandwidth that the first item has been given so far.
    private long creditBytes;

    Flow(@Nullable PeerKey peer) {
      this.peer = peer;
    }
  }

  private static final class Lane {
    private final Priority priority;
    private final ArrayDeque<Flow> waiting = new ArrayDeque<>();

    /// Everything but appends.
    private final Flow shared = new Flow(null);

    private long bytes;
    private long virtualTime;

    Lane(Priority priority) {
      this.priority = priority;
    }
  }

  private final Map<Priority, Lane> lanes = new EnumMap<>(Priority.class);
  private final Map<PeerKey, Flow> appends = new HashMap<>();
  private final TokenBucket bandwidth = new TokenBucket(0, 0);
  private final AtomicInteger size = new AtomicInteger();
  private long virtualTime;

  boolean isEmpty() {
    return size.get() == 0;
  }

  /// Queues a message, or drops it if its lane is full. Raft detects the loss with a heartbeat.
  synchronized void add(GroupMessage message) {
    var item = new Item(lane(Priority.of(message)), bytes(message), new Outbound(message));
    if (item.lane.bytes >= LANE_BYTES_MAX) {
      return;
    }
    if (message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append) {
      addAppend(new PeerKey(message.group(), append.to()), append, item);
    } else {
      enqueue(item.lane.shared, item);
    }
  }

  private void addAppend(PeerKey peer, Message.Append append, Item item) {
    var flow = appends.computeIfAbsent(peer, Flow::new);
    boolean sameTerm = !flow.items.isEmpty() && flow.term == append.term();
    if (sameTerm && append.prevIndex() > flow.lastIndex) {
      // It follows a dropped append and would be rejected.
      return;
    }
    enqueue(flow, item);
    if (!sameTerm || append.prevIndex() < flow.lastIndex) {
      // The leader is resending, so the queued appends are duplicates. The flow keeps its turn.
      while (flow.items.size() > 1) {
        dequeue(flow);
      }
    }
    flow.term = append.term();
    flow.lastIndex = append.prevIndex() + append.entries().size();
  }

  /// Runs `grant`, which must not block, when a snapshot chunk of that size may be sent.
  synchronized void addSnapshotChunk(long bytes, Runnable grant) {
    var lane = lane(Priority.SNAPSHOT);
    enqueue(lane.shared, new Item(lane, bytes, new Permit(grant)));
  }

  /// Removes the next batch. If it is empty and the queue is not, the bandwidth is used up.
  ///
  /// @param bytesPerSecond the limit, 0 for none
  synchronized List<GroupMessage> poll(long bytesPerSecond, long nowNanos) {
    setBandwidth(bytesPerSecond, nowNanos);
    var batch = new ArrayList<GroupMessage>();
    long bytes = 0;
    for (var lane = nextLane(nowNanos); lane != null; lane = nextLane(nowNanos)) {
      if (!giveSlice(lane, bytesPerSecond, nowNanos)) {
        continue;
      }
      var item = take(lane);
      switch (item.payload) {
        case Permit(var grant) -> grant.run();
        case Outbound(var message) -> {
          batch.add(message);
          bytes += item.bytes;
        }
      }
      if (batch.size() >= BATCH_MESSAGES_MAX || bytes >= BATCH_BYTES_MAX) {
        break;
      }
    }
    return batch;
  }

  private void setBandwidth(long bytesPerSecond, long nowNanos) {
    double burstBytes = bytesPerSecond * BURST_SECONDS;
    bandwidth.setCapacity(burstBytes);
    bandwidth.setRate((double) bytesPerSecond, burstBytes, nowNanos);
    if (bytesPerSecond == 0) {
      bandwidth.limitDebt(0);
    }
  }

  private @Nullable Lane nextLane(long nowNanos) {
    var control = lane(Priority.CONTROL);
    if (!control.waiting.isEmpty()) {
      return control;
    }
    Lane next = null;
    for (var lane : lanes.values()) {
      if (!lane.waiting.isEmpty() && (next == null || lane.virtualTime < next.virtualTime)) {
        next = lane;
      }
    }
    return bandwidth.isInDebt(nowNanos) ? null : next;
  }

  /// Gives the lane's first item some bandwidth, and returns whether it has enough to be sent. A
  /// large item collects it in slices, so that other lanes are not held up for its whole duration.
  private boolean giveSlice(Lane lane, long bytesPerSecond, long nowNanos) {
    if (lane.priority == Priority.CONTROL) {
      return true;
    }
    var flow = lane.waiting.getFirst();
    long missing = Math.max(0, flow.items.getFirst().bytes - flow.creditBytes);
    long slice =
        bytesPerSecond == 0 ? missing : Math.min(missing, 1 + bytesPerSecond / SLICES_PER_SECOND);
    flow.creditBytes += slice;
    if (bytesPerSecond > 0) {
      bandwidth.take((double) slice, nowNanos);
    }
    virtualTime = lane.virtualTime;
    lane.virtualTime += lane.priority.cost(slice);
    return slice == missing;
  }

  private Item take(Lane lane) {
    var flow = lane.waiting.removeFirst();
    var item = dequeue(flow);
    flow.creditBytes = 0;
    if (!flow.items.isEmpty()) {
      schedule(flow);
    } else if (flow.peer != null) {
      appends.remove(flow.peer);
    }
    return item;
  }

  private void enqueue(Flow flow, Item item) {
    flow.items.addLast(item);
    item.lane.bytes += item.bytes;
    size.incrementAndGet();
    if (flow.items.size() == 1) {
      schedule(flow);
    }
  }

  private Item dequeue(Flow flow) {
    var item = flow.items.removeFirst();
    item.lane.bytes -= item.bytes;
    size.decrementAndGet();
    return item;
  }

  private void schedule(Flow flow) {
    var lane = flow.items.getFirst().lane;
    // An idle lane earns no credit.
    lane.virtualTime = Math.max(lane.virtualTime, virtualTime);
    lane.waiting.addLast(flow);
  }

  private Lane lane(Priority priority) {
    return lanes.computeIfAbsent(priority, Lane::new);
  }

  private static long bytes(GroupMessage message) {
    long bytes = MESSAGE_OVERHEAD_BYTES;
    if (message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Append append) {
      for (var entry : append.entries()) {
        bytes += entry.weight();
      }
    } else if (message instanceof GroupMessage.ResolvedTs resolved) {
      bytes += resolved.groups().size() * RESOLVED_GROUP_BYTES;
    }
    return bytes;
  }
}
