package dev.cairn.sim.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.node.SimPdServices;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.runtime.Fiber;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimNetwork.SendStatus;
import dev.cairn.sim.workload.SimRegionCache.CachedRegion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A raw KV client that routes as real ones do: it looks up Regions in PD, follows Region errors,
/// and retries requests that certainly had no effect. It never retries a write with an unknown
/// outcome.
///
/// Used by one fiber.
public final class SimRawClient {
  private static final long ATTEMPT_NANOS = 3_000_000_000L;
  private static final long OPERATION_NANOS = 20_000_000_000L;
  private static final long BACKOFF_MIN_NANOS = 5_000_000;
  private static final long BACKOFF_MAX_NANOS = 200_000_000;

  private final SimulatedCluster cluster;
  private final SimMachine machine;
  private final SeededRandom random;
  private final SimRegionCache cache = new SimRegionCache();
  private Server lastServer = new Server(0, KeyRange.ALL);

  /// A store, and the range of the Region in which it served a request.
  record Server(long store, KeyRange range) {}

  public SimRawClient(SimulatedCluster cluster, SimMachine machine, SeededRandom random) {
    this.cluster = cluster;
    this.machine = machine;
    this.random = random;
  }

  private Fiber fiber() {
    return cluster.world().fiber();
  }

  /// The result of one attempt.
  private sealed interface Attempt {
    record Completed(RegisterOutcome outcome) implements Attempt {}

    /// The request certainly had no effect.
    record Retry() implements Attempt {}

    /// The request may have taken effect, or still may.
    record Undetermined() implements Attempt {}
  }

  /// Runs one operation to completion. `anyReplica` allows a follower read.
  public RegisterOutcome run(RegisterCall call, boolean anyReplica) {
    return retry(() -> attempt(call, anyReplica), call instanceof RegisterCall.Get);
  }

  /// Deletes the part of a bounded range that lies in the Region of its start; see [#lastServer].
  RegisterOutcome deleteRange(KeyRange range) {
    return retry(() -> attemptDeleteRange(range), false);
  }

  /// Who served the last successful operation.
  Server lastServer() {
    return lastServer;
  }

  private RegisterOutcome retry(Supplier<Attempt> attempt, boolean isRead) {
    long deadline = cluster.world().now() + OPERATION_NANOS;
    while (cluster.world().now() < deadline) {
      switch (attempt.get()) {
        case Attempt.Completed(var outcome) -> {
          return outcome;
        }
        case Attempt.Undetermined _ -> {
          if (!isRead) {
            return new RegisterOutcome.Unknown();
          }
        }
        case Attempt.Retry _ -> {}
      }
      fiber().sleep(random.logUniform(BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS));
    }
    return new RegisterOutcome.Refused();
  }

  private Attempt attempt(RegisterCall call, boolean anyReplica) {
    var key = Key.of(call.key().getBytes(UTF_8));
    var cached = cache.find(key);
    if (cached == null) {
      return lookUp(key);
    }
    var peer = target(cached, anyReplica);
    var context = context(cached, peer, anyReplica);
    return switch (call) {
      case RegisterCall.Get get -> send(peer, cached, (kv, done) -> read(kv, context, get, done));
      case RegisterCall.Put(_, var value) ->
          write(
              peer,
              cached,
              context,
              new WriteCommand.Mutate(
                  List.of(
                      new Mutation.Put(ColumnFamily.DEFAULT, key.bytes(), value.getBytes(UTF_8)))));
      case RegisterCall.Delete _ ->
          write(
              peer,
              cached,
              context,
              new WriteCommand.Mutate(
                  List.of(new Mutation.Delete(ColumnFamily.DEFAULT, key.bytes()))));
      case RegisterCall.CompareAndSet(_, var expected, var value) ->
          write(
              peer,
              cached,
              context,
              new WriteCommand.CompareAndSwap(
                  ColumnFamily.DEFAULT,
                  key.bytes(),
                  expected.map(text -> text.getBytes(UTF_8)).orElse(null),
                  value.getBytes(UTF_8)));
    };
  }

  private Attempt attemptDeleteRange(KeyRange range) {
    var cached = cache.find(range.start());
    if (cached == null) {
      return lookUp(range.start());
    }
    var bounds = cached.region().range();
    var end = bounds.contains(range) ? range.end() : bounds.end();
    var deletion =
        new Mutation.DeleteRange(ColumnFamily.DEFAULT, range.start().bytes(), end.bytes());
    var peer = target(cached, false);
    return write(
        peer, cached, context(cached, peer, false), new WriteCommand.Mutate(List.of(deletion)));
  }

  private Attempt lookUp(Key key) {
    var info = callPd(services -> Optional.ofNullable(services.driver().regionOf(key)));
    info.flatMap(found -> found).ifPresent(one -> cache.put(one.region(), one.leader()));
    return new Attempt.Retry();
  }

  /// Calls PD; returns empty on timeout.
  public <T> Optional<T> callPd(Function<SimPdServices, T> request) {
    var caller = fiber();
    var result = new AtomicReference<@Nullable T>();
    cluster
        .pd()
        .call(
            machine,
            request,
            found -> {
              result.set(found);
              caller.wake();
            });
    caller.await(() -> result.get() != null, ATTEMPT_NANOS);
    return Optional.ofNullable(result.get());
  }

  private Peer target(CachedRegion cached, boolean anyReplica) {
    var leader = cached.leader();
    return leader == null || anyReplica ? random.pick(cached.region().peers()) : leader;
  }

  private static RegionContext context(CachedRegion cached, Peer peer, boolean anyReplica) {
    var epoch = cached.region().epoch();
    return new RegionContext(
        cached.region().id(),
        peer.store(),
        peer.id(),
        new Epoch(epoch.confVer(), epoch.version()),
        0,
        anyReplica);
  }

  private Attempt write(
      Peer peer, CachedRegion cached, RegionContext context, WriteCommand command) {
    return send(
        peer,
        cached,
        (kv, done) ->
            kv.write(
                context,
                command,
                outcome ->
                    done.accept(
                        switch (outcome) {
                          case WriteOutcome.Applied _ ->
                              new Reply.Success(new RegisterOutcome.Done());
                          case WriteOutcome.Swapped(var wrote, var previous) ->
                              new Reply.Success(new RegisterOutcome.Swapped(wrote, text(previous)));
                          case WriteOutcome.Refused(var error) -> new Reply.Failure(error);
                        })));
  }

  private static void read(
      ReplicatedKv kv, RegionContext context, RegisterCall.Get get, Consumer<Reply> done) {
    kv.read(
        context,
        outcome ->
            done.accept(
                switch (outcome) {
                  case ReadOutcome.Granted(var view) -> {
                    byte[] value =
                        view.reads().get(ColumnFamily.DEFAULT, get.key().getBytes(UTF_8));
                    var changed = view.confirm();
                    yield changed == null
                        ? new Reply.Success(new RegisterOutcome.Read(text(value)))
                        : new Reply.Failure(changed);
                  }
                  case ReadOutcome.Refused(var error) -> new Reply.Failure(error);
                }));
  }

  private static Optional<String> text(byte @Nullable [] bytes) {
    return Optional.ofNullable(bytes).map(some -> new String(some, UTF_8));
  }

  /// A store's response.
  private sealed interface Reply {
    record Success(RegisterOutcome outcome) implements Reply {}

    record Failure(RegionError error) implements Reply {}

    /// The store is not serving.
    record NotServing() implements Reply {}
  }

  private Attempt send(
      Peer peer, CachedRegion cached, BiConsumer<ReplicatedKv, Consumer<Reply>> request) {
    var node = cluster.nodeOf(peer.store());
    if (node == null) {
      cache.invalidate(cached);
      return new Attempt.Retry();
    }
    var caller = fiber();
    var reply = new AtomicReference<@Nullable Reply>();
    Consumer<Reply> respond =
        response ->
            cluster
                .network()
                .send(
                    node.machine().number(),
                    machine.number(),
                    () -> {
                      if (reply.compareAndSet(null, response)) {
                        caller.wake();
                      }
                    });
    var status =
        cluster
            .network()
            .send(
                machine.number(),
                node.machine().number(),
                () -> {
                  if (!node.serve(kv -> request.accept(kv, respond))) {
                    respond.accept(new Reply.NotServing());
                  }
                });
    if (status == SendStatus.CUT) {
      cache.put(cached.region(), null);
      return new Attempt.Retry();
    }
    caller.await(() -> reply.get() != null, ATTEMPT_NANOS);
    return switch (reply.get()) {
      case null -> {
        cache.invalidate(cached);
        yield new Attempt.Undetermined();
      }
      case Reply.Success(var outcome) -> {
        if (cached.leader() == null) {
          cache.put(cached.region(), peer);
        }
        lastServer = new Server(peer.store(), cached.region().range());
        yield new Attempt.Completed(outcome);
      }
      case Reply.NotServing _ -> {
        cache.invalidate(cached);
        yield new Attempt.Retry();
      }
      case Reply.Failure(var error) -> onRegionError(error, cached);
    };
  }

  private Attempt onRegionError(RegionError error, CachedRegion cached) {
    return switch (error) {
      case RegionError.NotLeader(_, var leader) -> {
        cache.put(cached.region(), leader);
        yield new Attempt.Retry();
      }
      case RegionError.NoQuorum _ -> {
        cache.put(cached.region(), null);
        yield new Attempt.Retry();
      }
      case RegionError.EpochNotMatch(var current) -> {
        cache.invalidate(cached);
        cache.putAll(current);
        yield new Attempt.Retry();
      }
      case RegionError.BadSplit _,
          RegionError.StoreNotMatch _,
          RegionError.RegionNotFound _,
          RegionError.PeerNotMatch _,
          RegionError.NotInitialized _,
          RegionError.KeyNotInRegion _ -> {
        cache.invalidate(cached);
        yield new Attempt.Retry();
      }
      case RegionError.ServerBusy _,
          RegionError.ProposalDropped _,
          RegionError.StaleCommand _,
          RegionError.Merging _,
          RegionError.AnswerTooLarge _,
          RegionError.DiskFull _,
          RegionError.ReadIndexNotReady _,
          RegionError.ReadHeld _,
          RegionError.DataNotReady _,
          RegionError.FlashbackInProgress _,
          RegionError.FlashbackNotPrepared _,
          RegionError.EntryTooLarge _ ->
          new Attempt.Retry();
      case RegionError.Undetermined _ -> new Attempt.Undetermined();
    };
  }
}
