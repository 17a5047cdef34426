package dev.cairn.sim.workload;

import com.google.protobuf.Message;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.server.grpc.UndeterminedCommits;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.runtime.SimNetwork.Fate;
import dev.cairn.store.region.RegionCodec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Connects the transaction client to a simulated cluster.
///
/// Used by the fibers of one client process.
final class SimTxnCluster implements TxnCluster {
  private static final int LOGICAL_BITS = 18;

  /// The time limit of one client task.
  private static final long TASK_NANOS = 3_600_000_000_000L;

  private static final Duration LONG_BACKOFF = Duration.ofSeconds(15);

  private final Workload.Client client;
  private final boolean commitsTooEarly;
  private final Set<Long> tried = new TreeSet<>();
  private final Detours detours;

  /// @param commitsTooEarly whether to commit at `start_ts + 1`
  SimTxnCluster(Workload.Client client, boolean commitsTooEarly) {
    this.client = client;
    this.commitsTooEarly = commitsTooEarly;
    this.detours = new Detours(client.chance().fork());
  }

  private Fiber fiber() {
    return client.cluster().world().fiber();
  }

  @Override
  public OptionalLong timestamp() {
    return client
        .session()
        .askPd(room -> room.oracle().next(1))
        .map(last -> OptionalLong.of((last.physical() << LOGICAL_BITS) + last.logical()))
        .orElse(OptionalLong.empty());
  }

  /// Like client-java and client-rust, this client leaves the safe point check to the stores.
  @Override
  public OptionalLong safePoint() {
    return OptionalLong.of(0);
  }

  @Override
  public Optional<Led> region(Key stored) {
    return client
        .session()
        .askPd(room -> Optional.ofNullable(room.driver().regionOf(stored)))
        .flatMap(found -> found)
        .map(this::led);
  }

  private Led led(RegionInfo info) {
    var leader = info.leader();
    var region = RegionCodec.toProto(info.region());
    detours.learn(region);
    return new Led(
        region, leader == null ? Peer.getDefaultInstance() : RegionCodec.toProto(leader));
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration patience) {
    return call(to, request, patience);
  }

  /// Sends any request that stores serve, and waits for its response.
  <Q, R> Reply<R> call(Peer to, Q request, Duration timeout) {
    var way = detours.choose(to, request);
    var node = client.cluster().nodeOf(way.to().getStoreId());
    if (node == null) {
      return new Reply.NotSent<>();
    }
    var asking = fiber();
    var reply = new AtomicReference<@Nullable Reply<R>>();
    Consumer<Reply<R>> back =
        answer ->
            client
                .cluster()
                .network()
                .send(
                    node.machine().number(),
                    client.machine().number(),
                    () -> {
                      if (reply.compareAndSet(null, answer)) {
                        asking.wake();
                      }
                    });
    if (send(node, way.request(), back) == Fate.CUT) {
      return new Reply.NotSent<>();
    }
    asking.await(() -> reply.get() != null, timeout.toNanos());
    Reply<R> received = Objects.requireNonNullElseGet(reply.get(), Reply.Lost::new);
    return received instanceof Reply.Answered<R>(var response)
        ? new Reply.Answered<>(asUpstreamReads(response))
        : received;
  }

  @SuppressWarnings("unchecked") // the service returns the response type that matches the request
  private <R> Fate send(StoreNode node, Object request, Consumer<Reply<R>> back) {
    var sent = commitsTooEarly ? early(request) : request;
    return client
        .cluster()
        .network()
        .send(
            client.machine().number(),
            node.machine().number(),
            () -> {
              boolean isHeard =
                  node.transact(door ->
                      door.serve(
                          sent,
                          answer ->
                              back.accept(
                                  UndeterminedCommits.failure(sent, answer) == null
                                      ? new Reply.Answered<>((R) answer)
                                      : new Reply.Lost<>())));
              if (!isHeard) {
                back.accept(new Reply.NotSent<>());
              }
            });
  }

  /// TiKV's clients take every Region error for a request without effect. Cairn's client is more
  /// careful, so the fields that make it so are removed. After StaleCommand this client often runs
  /// out of time before its retry, so that it has to rely on that error.
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  private <R> R asUpstreamReads(R response) {
    var message = (Message) response;
    var field = message.getDescriptorForType().findFieldByName("region_error");
    if (!message.hasField(field)) {
      return response;
    }
    var error = (Error) message.getField(field);
    if (error.hasStaleCommand() && !client.until().isOver() && client.chance().is(0.5)) {
      pause(LONG_BACKOFF);
    }
    var plain = error.toBuilder().clearStaleCommand().clearUndeterminedResult().build();
    return (R) message.toBuilder().setField(field, plain).build();
  }

  /// Applies only to a transaction's first commit; after a rejection the client gets a new
  /// timestamp.
  private Object early(Object request) {
    return request instanceof CommitRequest commit && tried.add(commit.getStartVersion())
        ? commit.toBuilder().setCommitVersion(commit.getStartVersion() + 1).build()
        : request;
  }

  @Override
  public void pause(Duration time) {
    fiber().pause(time.toNanos());
  }

  @Override
  public void atOnce(List<Runnable> tasks) {
    var self = fiber();
    var left = new AtomicInteger(tasks.size());
    for (var task : tasks) {
      spawn(() -> {
        task.run();
        left.decrementAndGet();
        self.wake();
      });
    }
    if (!self.await(() -> left.get() == 0, TASK_NANOS)) {
      throw new IllegalStateException("a client's task does not end");
    }
  }

  @Override
  public void later(Runnable task) {
    spawn(task);
  }

  private void spawn(Runnable task) {
    Objects.requireNonNull(client.machine().process()).spawn("transaction", task);
  }
}
