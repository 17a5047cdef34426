package dev.cairn.pd.revisions;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.CompactionResponse;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.LeaseGrantResponse;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseKeepAliveResponse;
import kvproto.etcdserverpb.LeaseLeasesResponse;
import kvproto.etcdserverpb.LeaseRevokeRequest;
import kvproto.etcdserverpb.LeaseRevokeResponse;
import kvproto.etcdserverpb.LeaseStatus;
import kvproto.etcdserverpb.LeaseTimeToLiveRequest;
import kvproto.etcdserverpb.LeaseTimeToLiveResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.StatusResponse;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/// The etcd KV, lease and watch store on the PD leader. Created for each leader term; serves until
/// [#close] or until a metadata commit fails.
///
/// Requests may come from any thread and are executed one at a time on the loop, in memory. A
/// response is sent only when all earlier changes are durable, so no client observes a change that
/// is later lost.
///
/// Thread-safe.
public final class Revisions {
  /// Requests beyond this many in flight are rejected.
  private static final int REQUESTS_MAX = 5000;

  private static final Duration TICK = Duration.ofMillis(500);

  /// The maximum number of expired leases revoked per tick, each in its own revision.
  private static final int ENDINGS_MAX = 500;

  private final Clock clock;
  private final Dice dice;
  private final Loop loop;
  private final ResponseHeader self;
  private final BooleanSupplier leads;
  private final Consumer<CairnException> onFailure;
  private final HandOver memory;
  private final RevisionedMap map;
  private final Leases leases;
  private final Conditions conditions;
  private final Retention retention;
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final AtomicInteger underWay = new AtomicInteger();
  private long published;
  private boolean closed;
  private volatile boolean closing;

  /// What the store needs besides the metadata.
  ///
  /// @param dice generates lease ids
  /// @param loop runs all work; its owner closes it after the store
  /// @param self the response header, without the revision
  /// @param leads whether the leader lease is valid
  public record Surroundings(
      Clock clock, Dice dice, Loop loop, ResponseHeader self, BooleanSupplier leads) {}

  /// Loads the store from the metadata; may throw [CairnException]. If a commit fails later, the
  /// store closes and calls `onFailure` on the loop.
  public Revisions(MetaStore meta, Surroundings around, Consumer<CairnException> onFailure) {
    this.clock = around.clock;
    this.dice = around.dice;
    this.loop = around.loop;
    this.self = around.self;
    this.leads = around.leads;
    this.onFailure = onFailure;
    this.memory = new HandOver(meta, loop, this::failed);
    this.map = Archive.readMap(meta);
    this.leases = new Leases(clock);
    Archive.readLeases(meta, map, leases);
    this.conditions = new Conditions(map, leases);
    this.retention = new Retention(clock);
    this.published = map.revision();
    loop.execute(() -> {
      if (map.compacted() > 0) {
        // The previous leader may have crashed while deleting compacted versions.
        Archive.deletions(map.compact(map.compacted())).forEach(memory::submit);
      }
      tick();
    });
  }

  public void range(RangeRequest request, Reply<RangeResponse> reply) {
    if (passes(Shapes.of(request), reply)) {
      serve(
          reply,
          () -> conditions.of(request),
          change -> change.range(request).toBuilder().setHeader(header()).build());
    }
  }

  public void put(PutRequest request, Reply<PutResponse> reply) {
    if (passes(Shapes.of(request), reply)) {
      serve(
          reply,
          () -> conditions.of(request),
          change -> change.put(request).toBuilder().setHeader(header()).build());
    }
  }

  public void deleteRange(DeleteRangeRequest request, Reply<DeleteRangeResponse> reply) {
    if (passes(Shapes.of(request), reply)) {
      serve(
          reply,
          () -> null,
          change -> change.delete(request).toBuilder().setHeader(header()).build());
    }
  }

  public void txn(TxnRequest request, Reply<TxnResponse> reply) {
    if (passes(Shapes.of(request), reply)) {
      admit(
          reply,
          counted -> {
            var way = Way.of(request, map);
            decide(
                counted,
                () -> conditions.of(way),
                change -> change.txn(way).toBuilder().setHeader(header()).build());
          });
    }
  }

  /// Waits for pending commits first, so that watches can receive their events before compaction.
  public void compact(CompactionRequest request, Reply<CompactionResponse> reply) {
    admit(
        reply,
        counted ->
            memory.whenDurable(
                () ->
                    decide(
                        counted,
                        () -> conditions.of(request),
                        _ -> {
                          compact(request.getRevision());
                          return CompactionResponse.newBuilder().setHeader(header()).build();
                        }),
                () -> counted.refuse(Refusal.LEADER_LOST)));
  }

  public void grant(LeaseGrantRequest request, Reply<LeaseGrantResponse> reply) {
    serve(
        reply,
        () -> conditions.of(request),
        change -> {
          long id = request.getID() == 0 ? freeLeaseId() : request.getID();
          var lease = change.grant(id, request.getTTL());
          return LeaseGrantResponse.newBuilder()
              .setHeader(header())
              .setID(id)
              .setTTL(lease.ttl())
              .build();
        });
  }

  public void revoke(LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply) {
    serve(
        reply,
        () -> conditions.lease(request.getID()),
        change -> {
          change.revoke(request.getID());
          return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
        });
  }

  /// Responds with TTL 0 if the lease is missing or expired.
  public void keepAlive(LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply) {
    serve(
        reply,
        () -> null,
        _ ->
            LeaseKeepAliveResponse.newBuilder()
                .setHeader(header())
                .setID(request.getID())
                .setTTL(leases.renew(request.getID()))
                .build());
  }

  public void timeToLive(LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply) {
    serve(
        reply,
        () -> null,
        _ -> {
          var answer =
              LeaseTimeToLiveResponse.newBuilder().setHeader(header()).setID(request.getID());
          var lease = leases.get(request.getID());
          if (lease == null || lease.isOver()) {
            return answer.setTTL(-1).build();
          }
          answer.setTTL(TimeUnit.NANOSECONDS.toSeconds(lease.nanosLeft()));
          answer.setGrantedTTL(lease.ttl());
          if (request.getKeys()) {
            lease.keys().forEach(key -> answer.addKeys(ByteString.copyFrom(key.bytes())));
          }
          return answer.build();
        });
  }

  public void leases(Reply<LeaseLeasesResponse> reply) {
    serve(
        reply,
        () -> null,
        _ -> {
          var answer = LeaseLeasesResponse.newBuilder().setHeader(header());
          leases
              .all()
              .forEach(lease -> answer.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
          return answer.build();
        });
  }

  /// Responds with the store's fields of the status; the caller fills in the rest.
  public void status(Reply<StatusResponse> reply) {
    serve(
        reply,
        () -> null,
        _ ->
            StatusResponse.newBuilder()
                .setHeader(header())
                .setDbSize(map.bytes())
                .setDbSizeInUse(map.bytes())
                .setRaftTerm(self.getRaftTerm())
                .setRaftIndex(map.revision())
                .setRaftAppliedIndex(published)
                .build());
  }

  /// Opens a watch stream for `client`.
  public WatchStream watch(Watching client) {
    var view = new WatchStream.View(loop, clock, map, () -> published, self);
    var stream = new WatchStream(view, client, streams::remove);
    loop.execute(() -> {
      if (closed) {
        stream.end(Refusal.NO_LEADER);
      } else {
        streams.add(stream);
      }
    });
    return stream;
  }

  /// Stops serving, on loss of leadership or shutdown.
  public void close() {
    closing = true;
    loop.execute(this::end);
  }

  private <T> void serve(
      Reply<T> reply, Supplier<@Nullable Refusal> rule, Function<Change, T> work) {
    admit(reply, counted -> decide(counted, rule, work));
  }

  private <T> void admit(Reply<T> reply, Consumer<Reply<T>> work) {
    if (closing) {
      // The loop may be closed and would never respond.
      reply.refuse(Refusal.NO_LEADER);
      return;
    }
    if (underWay.incrementAndGet() > REQUESTS_MAX) {
      underWay.decrementAndGet();
      reply.refuse(Refusal.TOO_MANY_REQUESTS);
      return;
    }
    loop.execute(() -> {
      var counted = new Counted<>(reply, underWay);
      if (closed) {
        counted.refuse(Refusal.NO_LEADER);
      } else {
        work.accept(counted);
      }
    });
  }

  private <T> void decide(
      Reply<T> reply, Supplier<@Nullable Refusal> rule, Function<Change, T> work) {
    var refusal = rule.get();
    Runnable outcome;
    if (refusal == null) {
      var change = new Change(map, leases);
      T answer = work.apply(change);
      commit(change);
      outcome = () -> reply.answer(answer);
    } else {
      outcome = () -> reply.refuse(refusal);
    }
    memory.whenDurable(
        () -> {
          // Check the lease last: a new leader may have changed what was read.
          if (leads.getAsBoolean()) {
            outcome.run();
          } else {
            reply.refuse(Refusal.LEADER_LOST);
          }
        },
        () -> reply.refuse(Refusal.LEADER_LOST));
  }

  private void commit(Change change) {
    if (!change.batch().isEmpty()) {
      memory.submit(change.batch());
      long revision = map.revision();
      memory.whenDurable(() -> publish(revision), () -> {});
    }
  }

  private void publish(long revision) {
    if (revision > published) {
      published = revision;
      streams.forEach(WatchStream::send);
    }
  }

  private void compact(long at) {
    memory.submit(new MetaBatch().put(MetaKeys.ETCD_COMPACTED, at));
    Archive.deletions(map.compact(at)).forEach(memory::submit);
  }

  private void tick() {
    if (closed) {
      return;
    }
    for (var lease : leases.ended(ENDINGS_MAX)) {
      var change = new Change(map, leases);
      change.revoke(lease.id());
      commit(change);
    }
    long due = retention.due(map, published);
    if (due > map.compacted() && due > RevisionedMap.UNTOUCHED) {
      compact(due);
    }
    streams.forEach(WatchStream::remind);
    var _ = loop.schedule(TICK, this::tick);
  }

  private void failed(CairnException e) {
    if (!closed) {
      end();
      onFailure.accept(e);
    }
  }

  private void end() {
    closed = true;
    streams.forEach(stream -> stream.end(Refusal.NO_LEADER));
    streams.clear();
    memory.giveUp();
  }

  private long freeLeaseId() {
    long id;
    do {
      id = dice.nextLong() & Long.MAX_VALUE;
    } while (id == 0 || leases.has(id));
    return id;
  }

  private ResponseHeader header() {
    return self.toBuilder().setRevision(map.revision()).build();
  }

  private static boolean passes(@Nullable Refusal shape, Reply<?> reply) {
    if (shape != null) {
      reply.refuse(shape);
    }
    return shape == null;
  }

  /// Counts the request as in flight until it completes.
  private record Counted<T>(Reply<T> reply, AtomicInteger underWay) implements Reply<T> {
    @Override
    public void answer(T message) {
      underWay.decrementAndGet();
      reply.answer(message);
    }

    @Override
    public void refuse(Refusal why) {
      underWay.decrementAndGet();
      reply.refuse(why);
    }
  }
}
