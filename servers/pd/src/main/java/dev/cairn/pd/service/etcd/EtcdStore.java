package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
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
public final class EtcdStore {
  /// Requests beyond this many in flight are rejected.
  private static final int REQUESTS_MAX = 5000;

  private static final Duration TICK = Duration.ofMillis(500);

  /// The maximum number of expired leases revoked per tick, each in its own revision.
  private static final int EXPIRATIONS_PER_TICK = 500;

  private final Clock clock;
  private final RandomSource random;
  private final Loop loop;
  private final ResponseHeader headerTemplate;
  private final BooleanSupplier hasLease;
  private final Consumer<CairnException> onFailure;
  private final CommitPipeline pipeline;
  private final RevisionedMap map;
  private final Lessor leases;
  private final EtcdQuota quota;
  private final PreconditionChecker preconditions;
  private final AutoCompactionPolicy compactionPolicy;
  private final Set<WatchStream> streams = new LinkedHashSet<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private long publishedRevision;
  private boolean closed;
  private volatile boolean closing;

  /// What the store needs besides the metadata.
  ///
  /// @param random generates lease ids
  /// @param loop runs all work; its owner closes it after the store
  /// @param headerTemplate the response header, without the revision
  /// @param hasLease whether the leader lease is valid
  /// @param spaceBytes the space quota; see [EtcdQuota#spaceOf]
  public record Dependencies(
      Clock clock,
      RandomSource random,
      Loop loop,
      ResponseHeader headerTemplate,
      BooleanSupplier hasLease,
      long spaceBytes) {}

  /// Loads the store from the metadata; may throw [CairnException]. If a commit fails later, the
  /// store closes and calls `onFailure` on the loop.
  public EtcdStore(MetaStore meta, Dependencies dependencies, Consumer<CairnException> onFailure) {
    this.clock = dependencies.clock;
    this.random = dependencies.random;
    this.loop = dependencies.loop;
    this.headerTemplate = dependencies.headerTemplate;
    this.hasLease = dependencies.hasLease;
    this.onFailure = onFailure;
    this.pipeline = new CommitPipeline(meta, loop, this::onCommitFailed);
    this.map = EtcdBackend.loadIndex(meta);
    this.leases = new Lessor(clock);
    EtcdBackend.loadLeases(meta, map, leases);
    this.quota = new EtcdQuota(dependencies.spaceBytes, map, leases);
    this.preconditions = new PreconditionChecker(map, leases, quota);
    this.compactionPolicy = new AutoCompactionPolicy(clock);
    this.publishedRevision = map.revision();
    loop.execute(() -> {
      if (map.compactRevision() > 0) {
        // The previous leader may have crashed while deleting compacted versions.
        EtcdBackend.deletionBatches(map.compact(map.compactRevision())).forEach(pipeline::submit);
      }
      tick();
    });
  }

  /// The keys that a request with this `key` and `range_end` covers. Any thread may call it.
  public static KeyRange rangeOf(ByteString key, ByteString rangeEnd) {
    return RevisionedMap.rangeOf(key, rangeEnd);
  }

  public void range(RangeRequest request, EtcdCallback<RangeResponse> callback) {
    if (checkValid(EtcdRequestValidator.validate(request), callback)) {
      serve(
          callback,
          () -> preconditions.check(request),
          () -> estimate().of(request),
          change -> change.range(request).toBuilder().setHeader(header()).build());
    }
  }

  public void put(PutRequest request, EtcdCallback<PutResponse> callback) {
    if (checkValid(EtcdRequestValidator.validate(request), callback)) {
      serve(
          callback,
          () -> preconditions.check(request),
          () -> estimate().of(request),
          change -> change.put(request).toBuilder().setHeader(header()).build());
    }
  }

  public void deleteRange(DeleteRangeRequest request, EtcdCallback<DeleteRangeResponse> callback) {
    if (checkValid(EtcdRequestValidator.validate(request), callback)) {
      serve(
          callback,
          () -> null,
          () -> estimate().of(request),
          change -> change.delete(request).toBuilder().setHeader(header()).build());
    }
  }

  public void txn(TxnRequest request, EtcdCallback<TxnResponse> callback) {
    if (checkValid(EtcdRequestValidator.validate(request), callback)) {
      admit(
          callback,
          counted -> {
            var path = TxnPath.of(request, map);
            execute(
                counted,
                () -> preconditions.check(path),
                () -> estimate().of(path),
                change -> change.txn(path).toBuilder().setHeader(header()).build());
          });
    }
  }

  /// Waits for pending commits first, so that watches can receive their events before compaction.
  public void compact(CompactionRequest request, EtcdCallback<CompactionResponse> callback) {
    admit(
        callback,
        counted ->
            pipeline.whenDurable(
                () ->
                    execute(
                        counted,
                        () -> preconditions.check(request),
                        EtcdStore::small,
                        _ -> {
                          compact(request.getRevision());
                          return CompactionResponse.newBuilder().setHeader(header()).build();
                        }),
                () -> counted.sendError(EtcdError.LEADER_LOST)));
  }

  public void grant(LeaseGrantRequest request, EtcdCallback<LeaseGrantResponse> callback) {
    serve(
        callback,
        () -> preconditions.check(request),
        EtcdStore::small,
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

  public void revoke(LeaseRevokeRequest request, EtcdCallback<LeaseRevokeResponse> callback) {
    serve(
        callback,
        () -> preconditions.checkLeaseExists(request.getID()),
        EtcdStore::small,
        change -> {
          change.revoke(request.getID());
          return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
        });
  }

  /// Responds with TTL 0 if the lease is missing or expired.
  public void keepAlive(
      LeaseKeepAliveRequest request, EtcdCallback<LeaseKeepAliveResponse> callback) {
    serve(
        callback,
        () -> null,
        EtcdStore::small,
        _ ->
            LeaseKeepAliveResponse.newBuilder()
                .setHeader(header())
                .setID(request.getID())
                .setTTL(leases.renew(request.getID()))
                .build());
  }

  public void timeToLive(
      LeaseTimeToLiveRequest request, EtcdCallback<LeaseTimeToLiveResponse> callback) {
    serve(
        callback,
        () -> null,
        request.getKeys() ? map::bytes : EtcdStore::small,
        _ -> {
          var response =
              LeaseTimeToLiveResponse.newBuilder().setHeader(header()).setID(request.getID());
          var lease = leases.get(request.getID());
          if (lease == null || lease.isExpired()) {
            return response.setTTL(-1).build();
          }
          response.setTTL(TimeUnit.NANOSECONDS.toSeconds(lease.remainingNanos()));
          response.setGrantedTTL(lease.ttl());
          if (request.getKeys()) {
            lease.keys().forEach(key -> response.addKeys(ByteString.copyFrom(key.bytes())));
          }
          return response.build();
        });
  }

  public void leases(EtcdCallback<LeaseLeasesResponse> callback) {
    serve(
        callback,
        () -> null,
        () -> (long) leases.count() * EtcdQuota.LEASE_BYTES,
        _ -> {
          var response = LeaseLeasesResponse.newBuilder().setHeader(header());
          leases
              .all()
              .forEach(lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
          return response.build();
        });
  }

  /// Responds with the store's fields of the status; the caller fills in the rest.
  public void status(EtcdCallback<StatusResponse> callback) {
    serve(
        callback,
        () -> null,
        EtcdStore::small,
        _ ->
            StatusResponse.newBuilder()
                .setHeader(header())
                .setDbSize(map.bytes())
                .setDbSizeInUse(map.bytes())
                .setRaftTerm(headerTemplate.getRaftTerm())
                .setRaftIndex(map.revision())
                .setRaftAppliedIndex(publishedRevision)
                .build());
  }

  /// Opens a watch stream for `client`.
  public WatchStream watch(WatchSink client) {
    var view =
        new WatchStream.Dependencies(
            loop, clock, map, quota, () -> publishedRevision, headerTemplate);
    var stream = new WatchStream(view, client, streams::remove);
    loop.execute(() -> {
      if (closed) {
        stream.end(EtcdError.NO_LEADER);
      } else {
        streams.add(stream);
      }
    });
    return stream;
  }

  /// Stops serving, on loss of leadership or shutdown.
  public void close() {
    closing = true;
    loop.execute(this::shutDown);
  }

  private <T> void serve(
      EtcdCallback<T> callback,
      Supplier<@Nullable EtcdError> precondition,
      LongSupplier responseBytes,
      Function<EtcdWriteTxn, T> work) {
    admit(callback, counted -> execute(counted, precondition, responseBytes, work));
  }

  private <T> void admit(EtcdCallback<T> callback, Consumer<EtcdCallback<T>> work) {
    if (closing) {
      // The loop may be closed and would never respond.
      callback.sendError(EtcdError.NO_LEADER);
      return;
    }
    if (inFlight.incrementAndGet() > REQUESTS_MAX) {
      inFlight.decrementAndGet();
      callback.sendError(EtcdError.TOO_MANY_REQUESTS);
      return;
    }
    loop.execute(() -> {
      var counted = new CountingCallback<>(callback, inFlight);
      if (closed) {
        counted.sendError(EtcdError.NO_LEADER);
      } else {
        work.accept(counted);
      }
    });
  }

  private <T> void execute(
      EtcdCallback<T> callback,
      Supplier<@Nullable EtcdError> precondition,
      LongSupplier responseBytes,
      Function<EtcdWriteTxn, T> work) {
    var unmet = precondition.get();
    long bytes = unmet == null ? responseBytes.getAsLong() : 0;
    var error = unmet == null ? quota.reserveResponse(bytes) : unmet;
    Runnable outcome;
    if (error == null) {
      var change = new EtcdWriteTxn(map, leases);
      T response = work.apply(change);
      commit(change);
      outcome = () -> callback.onResponse(response);
    } else {
      outcome = () -> callback.sendError(error);
    }
    pipeline.whenDurable(
        () -> {
          quota.releaseResponse(error == null ? bytes : 0);
          // Check the lease last: a new leader may have changed what was read.
          if (hasLease.getAsBoolean()) {
            outcome.run();
          } else {
            callback.sendError(EtcdError.LEADER_LOST);
          }
        },
        () -> callback.sendError(EtcdError.LEADER_LOST));
  }

  /// The estimate of a response that holds no stored data.
  private static long small() {
    return 0;
  }

  private ResponseEstimate estimate() {
    return new ResponseEstimate(map, quota.responseBytesMax());
  }

  private void commit(EtcdWriteTxn change) {
    if (!change.batch().isEmpty()) {
      pipeline.submit(change.batch());
      long revision = map.revision();
      pipeline.whenDurable(() -> publish(revision), () -> {});
    }
  }

  private void publish(long revision) {
    if (revision > publishedRevision) {
      publishedRevision = revision;
      streams.forEach(WatchStream::send);
    }
  }

  private void compact(long revision) {
    pipeline.submit(new MetaBatch().put(MetaKeys.ETCD_COMPACTED, revision));
    EtcdBackend.deletionBatches(map.compact(revision)).forEach(pipeline::submit);
  }

  private void tick() {
    if (closed) {
      return;
    }
    for (var lease : leases.expired(EXPIRATIONS_PER_TICK)) {
      var change = new EtcdWriteTxn(map, leases);
      change.revoke(lease.id());
      commit(change);
    }
    long target = compactionPolicy.compactionTarget(quota, publishedRevision);
    if (target > map.compactRevision() && target > RevisionedMap.INITIAL_REVISION) {
      compact(target);
    }
    streams.forEach(WatchStream::notifyProgress);
    var _ = loop.schedule(TICK, this::tick);
  }

  private void onCommitFailed(CairnException e) {
    if (!closed) {
      shutDown();
      onFailure.accept(e);
    }
  }

  private void shutDown() {
    closed = true;
    streams.forEach(stream -> stream.end(EtcdError.NO_LEADER));
    streams.clear();
    pipeline.abort();
  }

  private long freeLeaseId() {
    long id;
    do {
      id = random.nextLong() & Long.MAX_VALUE;
    } while (id == 0 || leases.has(id));
    return id;
  }

  private ResponseHeader header() {
    return headerTemplate.toBuilder().setRevision(map.revision()).build();
  }

  private static boolean checkValid(@Nullable EtcdError validationError, EtcdCallback<?> callback) {
    if (validationError != null) {
      callback.sendError(validationError);
    }
    return validationError == null;
  }

  /// Counts the request as in flight until it completes.
  private record CountingCallback<T>(EtcdCallback<T> callback, AtomicInteger inFlight)
      implements EtcdCallback<T> {
    @Override
    public void onResponse(T message) {
      inFlight.decrementAndGet();
      callback.onResponse(message);
    }

    @Override
    public void sendError(EtcdError error) {
      inFlight.decrementAndGet();
      callback.sendError(error);
    }
  }
}
