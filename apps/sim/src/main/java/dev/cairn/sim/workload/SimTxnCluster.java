package dev.cairn.sim.workload;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.routing.Hedging;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.server.grpc.UndeterminedCommits;
import dev.cairn.server.handler.EncodedPairs;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.runtime.SimNetwork.SendStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.metapb.Peer;
import org.jspecify.annotations.Nullable;

/// Connects the transaction client to a simulated cluster.
///
/// Used by the fibers of one client process.
final class SimTxnCluster implements TxnCluster {

  /// The time limit of one client task.
  private static final long TASK_NANOS = 3_600_000_000_000L;

  private static final Duration LONG_BACKOFF = Duration.ofSeconds(15);

  private final Workload.Client client;
  private long stalledUntil;
  private boolean dropsBackgroundTasks;
  private final boolean commitsTooEarly;
  private final Set<Long> committedEarly = new TreeSet<>();
  private final ReplicaReadRouter replicaRouter;
  private final SimFailover failover;

  /// @param commitsTooEarly whether to commit at `start_ts + 1`
  SimTxnCluster(Workload.Client client, boolean commitsTooEarly) {
    this.client = client;
    this.commitsTooEarly = commitsTooEarly;
    this.failover = new SimFailover(client.cluster());
    this.replicaRouter = new ReplicaReadRouter(client.random().fork());
  }

  private Fiber fiber() {
    return client.cluster().world().fiber();
  }

  @Override
  public OptionalLong timestamp(Duration timeout) {
    return timestamp();
  }

  OptionalLong timestamp() {
    return client
        .session()
        .callPd(services -> services.oracle().next(1))
        .map(OptionalLong::of)
        .orElse(OptionalLong.empty());
  }

  /// Like client-java and client-rust, this client leaves the safe point check to the stores.
  @Override
  public OptionalLong safePoint(Duration timeout) {
    return OptionalLong.of(0);
  }

  @Override
  public Optional<RegionLeader> region(Key stored, Duration timeout) {
    return region(stored);
  }

  Optional<RegionLeader> region(Key stored) {
    return client
        .session()
        .callPd(services -> Optional.ofNullable(services.driver().regionOf(stored)))
        .flatMap(found -> found)
        .map(this::led);
  }

  /// The context of a request to the Region's leader.
  static Context leaderContext(RegionLeader led) {
    return Context.newBuilder()
        .setRegionId(led.region().getId())
        .setRegionEpoch(led.region().getRegionEpoch())
        .setPeer(led.leader())
        .build();
  }

  private RegionLeader led(RegionInfo info) {
    var leader = info.leader();
    var region = RegionCodec.toProto(info.region());
    replicaRouter.updateRegion(region);
    return new RegionLeader(
        region, leader == null ? Peer.getDefaultInstance() : RegionCodec.toProto(leader));
  }

  @Override
  public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
    return call(to, request, timeout);
  }

  /// Sends any request that stores serve, and waits for its response.
  <Q, R> Reply<R> call(Peer to, Q request, Duration timeout) {
    var route = replicaRouter.route(to, request);
    var caller = fiber();
    var reply = new AtomicReference<@Nullable Reply<R>>();
    Consumer<Reply<R>> onReply =
        response -> {
          if (reply.compareAndSet(null, response)) {
            caller.wake();
          }
        };
    if (!start(route, onReply)) {
      return new Reply.NotSent<>();
    }
    var context = context(route.request());
    if (Hedging.isReplicaRead(context) && failover.isHedgeDue(() -> reply.get() != null)) {
      hedge(replicaRouter.route(to, request), onReply);
    }
    failover.await(
        context.getRegionId(),
        route.to().getStoreId(),
        () -> reply.get() != null,
        timeout.toNanos());
    Reply<R> received = Objects.requireNonNullElseGet(reply.get(), Reply.NoResponse::new);
    return received instanceof Reply.Response<R>(var response)
        ? new Reply.Response<>(asUpstreamReads(response))
        : received;
  }

  private static <Q> Context context(Q request) {
    var message = (Message) request;
    return (Context) message.getField(message.getDescriptorForType().findFieldByName("context"));
  }

  /// The second replica's response counts only if it has served the read.
  private <R> void hedge(ReplicaReadRouter.Route second, Consumer<Reply<R>> onReply) {
    Consumer<Reply<R>> ifServed =
        reply -> {
          if (reply instanceof Reply.Response<R>(Message response)
              && !response.hasField(regionErrorField(response))) {
            onReply.accept(reply);
          }
        };
    var _ = start(second, ifServed);
  }

  private static FieldDescriptor regionErrorField(Message response) {
    return response.getDescriptorForType().findFieldByName("region_error");
  }

  /// Returns false if the request was not sent.
  private <R> boolean start(ReplicaReadRouter.Route route, Consumer<Reply<R>> onReply) {
    var node = client.cluster().nodeOf(route.to().getStoreId());
    if (node == null) {
      return false;
    }
    var network = client.cluster().network();
    Consumer<Reply<R>> respond =
        response ->
            network.send(
                node.machine().number(), client.machine().number(), () -> onReply.accept(response));
    return send(node, route.request(), respond) != SendStatus.CUT;
  }

  @SuppressWarnings("unchecked") // the service returns the response type that matches the request
  private <R> SendStatus send(StoreNode node, Object request, Consumer<Reply<R>> respond) {
    var sent = commitsTooEarly ? withEarlyCommitTs(request) : request;
    return client
        .cluster()
        .network()
        .send(
            client.machine().number(),
            node.machine().number(),
            () -> {
              boolean isServing =
                  node.serveTxn(service ->
                      service.serve(
                          sent,
                          response ->
                              respond.accept(
                                  UndeterminedCommits.failure(sent, response) == null
                                      ? new Reply.Response<>((R) response)
                                      : new Reply.NoResponse<>())));
              if (!isServing) {
                respond.accept(new Reply.NotSent<>());
              }
            });
  }

  /// TiKV's clients take every Region error for a request without effect. Cairn's client is more
  /// careful, so the fields that make it so are removed. After StaleCommand this client often runs
  /// out of time before its retry, so that it has to rely on that error.
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  private <R> R asUpstreamReads(R response) {
    var message = EncodedPairs.decode((Message) response);
    var field = regionErrorField(message);
    if (!message.hasField(field)) {
      return (R) message;
    }
    var error = (Error) message.getField(field);
    if (error.hasStaleCommand()
        && !client.control().isStopped()
        && client.random().nextBoolean(0.5)) {
      pause(LONG_BACKOFF);
    }
    var plain = error.toBuilder().clearStaleCommand().clearUndeterminedResult().build();
    return (R) message.toBuilder().setField(field, plain).build();
  }

  /// Applies only to a transaction's first commit; after a rejection the client gets a new
  /// timestamp.
  private Object withEarlyCommitTs(Object request) {
    return request instanceof CommitRequest commit && committedEarly.add(commit.getStartVersion())
        ? commit.toBuilder().setCommitVersion(commit.getStartVersion() + 1).build()
        : request;
  }

  @Override
  public void pause(Duration time) {
    fiber().sleep(time.toNanos());
  }

  @Override
  public <T> T await(CompletableFuture<T> future) {
    var self = fiber();
    var _ = future.thenRun(self::wake);
    if (!self.await(future::isDone, TASK_NANOS)) {
      throw new IllegalStateException("a call is neither admitted nor refused");
    }
    return future.join();
  }

  @Override
  public void runInParallel(List<Runnable> tasks) {
    var self = fiber();
    var remaining = new AtomicInteger(tasks.size());
    for (var task : tasks) {
      spawn(() -> {
        task.run();
        remaining.decrementAndGet();
        self.wake();
      });
    }
    if (!self.await(() -> remaining.get() == 0, TASK_NANOS)) {
      throw new IllegalStateException("a client's task does not end");
    }
  }

  @Override
  public void runInBackground(Runnable task) {
    if (!dropsBackgroundTasks) {
      spawn(task);
    }
  }

  /// Makes the client leave its locks behind, as if its process ended after each commit.
  void dropBackgroundTasks() {
    dropsBackgroundTasks = true;
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    spawn(() -> {
      pause(delay);
      long stalled = stalledUntil - client.cluster().world().now();
      if (stalled > 0) {
        pause(Duration.ofNanos(stalled));
      }
      task.run();
    });
  }

  /// Sleeps, and holds back the timers of this client meanwhile, as a paused process does.
  void stall(Duration time) {
    stalledUntil = client.cluster().world().now() + time.toNanos();
    pause(time);
  }

  private void spawn(Runnable task) {
    Objects.requireNonNull(client.machine().process()).spawn("transaction", task);
  }
}
