package dev.cairn.sim.node;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.Message;
import dev.cairn.sim.runtime.SimNetwork.SendStatus;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends one process's Raft messages over the simulated network. A snapshot travels as one slow
/// message, and is written to synced files before delivery.
final class SimTransport implements Transport {
  private static final long SNAPSHOT_TIMEOUT_NANOS = 10_000_000_000L;
  private static final long UNREACHABLE_NANOS = 1_000_000;

  private final SimulatedCluster cluster;
  private final RaftEndpoint node;
  private final LongFunction<@Nullable RaftEndpoint> endpoints;
  private final SimProcess process;

  /// Sends from `node`; `endpoints` resolves a store or member id.
  SimTransport(
      SimulatedCluster cluster,
      RaftEndpoint node,
      LongFunction<@Nullable RaftEndpoint> endpoints,
      SimProcess process) {
    this.cluster = cluster;
    this.node = node;
    this.endpoints = endpoints;
    this.process = process;
  }

  @Override
  public void send(GroupMessage message) {
    if (!process.isAlive()) {
      return;
    }
    observe(message);
    var target = endpoints.apply(message.to().store());
    if (target == null || cluster.drops(message)) {
      return;
    }
    var sent = node.timers().outgoing(message);
    var status = transmit(target, () -> deliver(target, sent));
    if (status != SendStatus.SENT) {
      traceLost(message, status.name());
    }
    if (status == SendStatus.CUT || (status == SendStatus.SENT && !target.isRunning())) {
      process.after(UNREACHABLE_NANOS, () -> node.unreachable(message.group(), message.to().id()));
    }
  }

  private SendStatus transmit(RaftEndpoint target, Runnable onArrival) {
    return cluster.network().send(node.machine().number(), target.machine().number(), onArrival);
  }

  private void observe(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft) {
      switch (raft.message()) {
        case Message.Append append -> onLeaderMessage(raft, append.term());
        case Message.Heartbeat heartbeat -> onLeaderMessage(raft, heartbeat.term());
        case Message.InstallSnapshot snapshot -> onLeaderMessage(raft, snapshot.term());
        case Message.TimeoutNow timeout -> onLeaderMessage(raft, timeout.term());
        case Message.VoteReply vote -> {
          if (node instanceof StoreNode voter && !vote.pre() && !vote.rejected()) {
            cluster.monitor().checkVote(raft.group(), vote, voter);
          }
        }
        case Message.AppendReply _,
            Message.HeartbeatReply _,
            Message.VoteRequest _,
            Message.ReadIndexRequest _,
            Message.ReadIndexReply _ -> {}
      }
    }
  }

  private void onLeaderMessage(GroupMessage.OfRaft message, long term) {
    cluster
        .monitor()
        .onLeaderMessage(message.group(), term, message.from().id(), node.machine().name());
    node.onLeaderMessage(message.group());
  }

  private void deliver(RaftEndpoint target, GroupMessage message) {
    if (target.deliver(target.timers().incoming(message))) {
      cluster
          .trace()
          .event(
              target.machine().name(), Kind.ARRIVES, message.group(), term(message), name(message));
    } else {
      traceLost(message, "DEAD");
    }
  }

  private void traceLost(GroupMessage message, String reason) {
    cluster.trace().event(node.machine().name(), Kind.LOST, message.group(), term(message), reason);
  }

  private static long term(GroupMessage message) {
    return message instanceof GroupMessage.OfRaft raft ? raft.message().term() : 0;
  }

  private static String name(GroupMessage message) {
    return switch (message) {
      case GroupMessage.OfRaft raft -> raft.message().getClass().getSimpleName();
      case GroupMessage.Removed _ -> "Removed";
      case GroupMessage.EntryFiles _ -> "EntryFiles";
      case GroupMessage.DestroyRange _ -> "DestroyRange";
      case GroupMessage.Merged _ -> "Merged";
      case GroupMessage.Hibernate rest -> "Rest " + rest.kind();
      case GroupMessage.StoreAlive _ -> "Alive";
      case GroupMessage.ReadIndexRejected _ -> "ReadHeld";
      case GroupMessage.ResolvedTs _ -> "Resolved";
    };
  }

  @Override
  public void flush() {}

  @Override
  public void sendSnapshot(
      GroupMessage.OfRaft message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
    observe(message);
    stream(
        message,
        () -> read(snapshot),
        (target, files, reply) -> target.receiveSnapshot(message, snapshot.header(), files, reply),
        done);
  }

  @Override
  public void sendFiles(
      GroupMessage.EntryFiles message, OutgoingSnapshot outgoing, Consumer<SnapshotResult> done) {
    stream(
        message,
        () -> readIfPresent(outgoing),
        (target, files, reply) -> ((StoreNode) target).receiveFiles(message, files, reply),
        done);
  }

  /// The files of an ingest may expire while they are sent. The receiver then refuses them.
  private List<byte[]> readIfPresent(OutgoingSnapshot files) {
    try {
      return read(files);
    } catch (UncheckedIOException _) {
      return List.of();
    }
  }

  private interface Arrival {
    void at(RaftEndpoint target, List<byte[]> files, Consumer<SnapshotResult> reply);
  }

  private void stream(
      GroupMessage message,
      Supplier<List<byte[]>> content,
      Arrival arrival,
      Consumer<SnapshotResult> done) {
    process.spawn(
        "snapshot-send",
        () -> {
          var result = new AtomicReference<@Nullable SnapshotResult>();
          var fiber = process.machine().world().fiber();
          var target = endpoints.apply(message.to().store());
          if (target != null) {
            var files = content.get();
            fiber.sleep(cluster.snapshotNanos());
            Consumer<SnapshotResult> reply =
                arrived ->
                    cluster
                        .network()
                        .send(
                            target.machine().number(),
                            node.machine().number(),
                            () -> {
                              result.set(arrived);
                              fiber.wake();
                            });
            transmit(target, () -> arrival.at(target, files, reply));
            fiber.await(() -> result.get() != null, SNAPSHOT_TIMEOUT_NANOS);
          }
          var known = result.get();
          done.accept(known == null ? SnapshotResult.FAILED : known);
        });
  }

  private List<byte[]> read(OutgoingSnapshot snapshot) {
    var files = new ArrayList<byte[]>();
    try {
      for (int index = 0; index < snapshot.fileCount(); index++) {
        var path = ReceivedSnapshot.fileIn(snapshot.directory(), index);
        try (var file = process.env().disk().openForRead(path)) {
          var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
          file.read(content, 0);
          files.add(content.array());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a snapshot to send", e);
    }
    return files;
  }
}
