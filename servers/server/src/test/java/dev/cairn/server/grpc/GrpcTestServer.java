package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.TxnValueLatch;
import dev.cairn.mvcc.concurrency.ValueLatchingKv;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.server.admission.BottleneckEstimator;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.extension.OpenExtensions;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.feature.coprocessor.CoprocessorExtension;
import dev.cairn.server.feature.function.FunctionExtension;
import dev.cairn.server.feature.importer.ImportExtension;
import dev.cairn.server.feature.importer.ImportSettings;
import dev.cairn.server.handler.MeteredHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.RpcTable;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.raw.RawRules;
import dev.cairn.server.region.HealthFeedbackSource;
import dev.cairn.server.region.RegionRpcs;
import dev.cairn.server.txn.TxnDecider;
import dev.cairn.server.txn.TxnRpcs;
import dev.cairn.server.txn.TxnRules;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KvPair;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;

/// The real gRPC server and services over a [ScriptedKv], with a client. It has only the extensions
/// that a test asks for.
public final class GrpcTestServer implements AutoCloseable {
  static final long CLUSTER = 77;
  static final long IN_FLIGHT_BYTES_MAX = 64 << 20;
  static final long OUTGOING_BYTES_MAX = 64 << 20;
  static final long ANSWER_BYTES_MAX = 16 << 20;
  static final int MESSAGE_BYTES_MAX = 64 << 20;
  static final int QUERY_BYTES_MAX = 16 << 20;
  private static final int KEY_BYTES_MAX = 8 << 10;

  /// A query may hold half of the direct memory.
  private static final MemoryPlan MEMORY =
      new MemoryPlan(1 << 30, 256 << 20, 2L * QUERY_BYTES_MAX, 256 << 20);

  final ScriptedKv kv = new ScriptedKv();
  final ScriptedSplitter splitting = new ScriptedSplitter();
  final ScriptedDestroyer destroyer = new ScriptedDestroyer();
  final Env env = SystemEnv.create();
  final ManualClock clock = new ManualClock();
  final MemoryQuota admission =
      new MemoryQuota("requests under way", IN_FLIGHT_BYTES_MAX, env.clock());
  final MemoryQuota responses = new MemoryQuota("answers", OUTGOING_BYTES_MAX, env.clock());
  final MemoryQuota arriving = new MemoryQuota("arriving", OUTGOING_BYTES_MAX, env.clock());
  final GrpcServer.Limits limits = new GrpcServer.Limits(MESSAGE_BYTES_MAX, 1024, arriving);
  final ConcurrentLinkedQueue<RuntimeException> unexpected = new ConcurrentLinkedQueue<>();
  final PrometheusRegistry metrics = new PrometheusRegistry();
  final GrpcMetrics grpcMetrics = new GrpcMetrics(metrics, env.clock(), _ -> {}, null);
  final EventLoops eventLoops = EventLoops.open("test-grpc", 2);
  final GrpcServer front;
  final ManagedChannel channel;
  final ConcurrencyManager memoryLocks = new ConcurrencyManager();

  /// The timestamp that PD returns.
  volatile long timestamp = 1;

  /// PD answers requests for a timestamp once this has completed.
  volatile CompletableFuture<Void> pdReachable = CompletableFuture.completedFuture(null);

  /// How far `clock` is ahead of PD's time, for the deletion of expired pairs.
  volatile long clockAheadMillis;

  /// The store's safe ts for stale reads.
  volatile long safeTimestamp;

  /// The term in which this store is the deadlock detector; 0 if it is not.
  volatile long detectorTerm;

  volatile FormatLevel formatLevel = FormatLevel.SUPPORTED;
  volatile FormatLevel targetFormatLevel = FormatLevel.LEVEL_1;

  private final FormatGate formatGate =
      new FormatGate() {
        @Override
        public FormatLevel active() {
          return formatLevel;
        }

        @Override
        public FormatLevel target() {
          return targetFormatLevel.max(formatLevel);
        }
      };

  volatile boolean hasRoom = true;
  volatile int slowScore = 1;
  final InFlightRequests inFlight = new InFlightRequests();

  /// The detector's address as this store knows it.
  volatile String detectorAddress = "";

  final RpcTable rpcs;

  final Path dataDir = createDataDir();
  private final Teardown teardown = new Teardown();
  private final TxnValueLatch valueLatch = new TxnValueLatch();
  private final Loop timers;

  private final Loops.Pool readPool;
  private final ChannelPool channels;

  final TikvService service;
  final ShedLoad shed = new ShedLoad();
  final StoreAdmission storeAdmission;
  final MemoryAdmission memory;

  GrpcTestServer() {
    this(RawFormat.V1);
  }

  GrpcTestServer(RawFormat format, StoreExtension.Provider... providers) {
    timers =
        env.loops().open("test-timers", thrown -> unexpected.add(new RuntimeException(thrown)));
    readPool =
        env.loops()
            .pool("test-read", 2, 64, thrown -> unexpected.add(new RuntimeException(thrown)));
    channels = new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
    var detector = new DeadlockDetector(() -> detectorTerm, env.clock());
    var detectorClient =
        new DeadlockDetectorClient(
            detector,
            found -> found.accept(Optional.of(detectorAddress).filter(at -> !at.isEmpty())),
            channels,
            timers);
    var transactions = transactions(detectorClient);
    detectorClient.attach(transactions);
    memory = new MemoryAdmission(admission, responses, ANSWER_BYTES_MAX, timers::schedule);
    var reading =
        new ReadExecutor(
            kv, readPool, readPool, new QueueLoad(env.clock(), 2), memory, env.clock());
    var feedback = new HealthFeedbackSource(() -> 1, () -> slowScore);
    var limit = new MaxTsLimit(env.clock(), this::askPd);
    var decider = new TxnDecider(new SingleRegionLeader(this::client), env.loops(), format);
    var txn =
        new TxnRpcs.Dependencies(transactions, memoryLocks, readPool, limit, formatGate, decider);
    var context = extensionContext(format, txn);
    var extensions = open(List.of(providers), context, new RequestPaths(reading, destroyer));
    var paths = extensions.paths();
    var bound =
        extensions.rpcs(
            new RawRpcs(
                paths.reads(),
                context.rawRules(),
                () -> Timestamps.ofMillis(clock.wallMillis() - clockAheadMillis),
                paths.rawWrites(),
                valueLatch),
            new TxnRpcs(paths.reads(), txn, context.txnRules()),
            new RegionRpcs(splitting, paths.destroyer(), format, () -> safeTimestamp, feedback));
    rpcs = new RpcTable(bound.stream().map(Rpc.Bound::rpc).toList());
    storeAdmission = newAdmission();
    service =
        new TikvService(
            CLUSTER,
            bound,
            new NoRaft(),
            grpcMetrics,
            new TikvService.LoadTracking(
                admission::loadPercent,
                new ResponseMemoryQuota(responses),
                feedback,
                inFlight,
                env.clock(),
                paths.limiter(),
                paths.observer(),
                storeAdmission,
                new MeteredHandler.Dependencies(kv, memory, GrpcServer::currentEventLoop)),
            unexpected::add);
    front =
        GrpcServer.start(
            eventLoops,
            new GrpcServer.ListenConfig(new HostPort("127.0.0.1", 0), "--addr", Tls.NONE, null),
            limits,
            grpcMetrics.failures(),
            extensions.services(service, new DeadlockService(detector, transactions::lockWaits)));
    channel = channels.channel(front.address().toString());
  }

  /// A server with the extensions that need no Raft store, which are all that have RPC rows.
  static GrpcTestServer withExtensions(RawFormat format) {
    return new GrpcTestServer(
        format,
        ImportExtension::new,
        (context, paths) -> new FunctionExtension(context, paths, 1),
        (context, _) -> new CoprocessorExtension(context));
  }

  /// The RPC table of a store with all extensions.
  public static RpcTable allRpcs() {
    try (var server = withExtensions(RawFormat.V1)) {
      return server.rpcs;
    }
  }

  private StoreContext extensionContext(RawFormat format, TxnRpcs.Dependencies txn) {
    return new StoreContext(
        CLUSTER,
        env,
        env,
        dataDir,
        Settings.defaultsWith(new ImportSettings(2)),
        MEMORY,
        metrics,
        new StartupGate(),
        () -> hasRoom,
        new RawRules(format, KEY_BYTES_MAX, ANSWER_BYTES_MAX, clock),
        new TxnRules(format, KEY_BYTES_MAX, ANSWER_BYTES_MAX),
        txn,
        null,
        teardown,
        fatal -> unexpected.add(new IllegalStateException(fatal)),
        unexpected::add);
  }

  /// Requests wait in the time of `clock`.
  private StoreAdmission newAdmission() {
    return new StoreAdmission(
        StoreAdmission.POLICY,
        new StoreAdmission.Dependencies(
            kv,
            clock,
            timers::schedule,
            GrpcServer::currentEventLoop,
            admission,
            shed,
            BottleneckEstimator.DiskLoad.NONE));
  }

  /// Waits until `count` requests wait for admission, and lets their time run out.
  void expireWaitingRequests(int count) {
    await().atMost(Duration.ofSeconds(30)).until(() -> storeAdmission.waiting() == count);
    clock.advanceMonotonic(Duration.ofSeconds(3));
  }

  private static OpenExtensions open(
      List<StoreExtension.Provider> providers, StoreContext context, RequestPaths paths) {
    try {
      return OpenExtensions.open(providers, context, paths);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static Path createDataDir() {
    try {
      return Files.createTempDirectory("store");
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private TxnScheduler transactions(DeadlockDetectorClient detectorClient) {
    return new TxnScheduler(
        new TxnScheduler.Dependencies(
            new ValueLatchingKv(kv, valueLatch),
            env.clock(),
            readPool,
            readPool,
            timers,
            memoryLocks,
            new LatestWriteCache(0, 0),
            PessimisticLockTable.Limits.DEFAULT,
            detectorClient,
            this::askPd));
  }

  private CompletableFuture<Long> askPd() {
    return pdReachable.thenApply(_ -> timestamp);
  }

  TikvGrpc.TikvBlockingStub client() {
    return TikvGrpc.newBlockingStub(channel);
  }

  /// A context with the correct Region, epoch and peer.
  static Context context() {
    return contextBuilder().build();
  }

  static Context.Builder contextBuilder() {
    return Context.newBuilder()
        .setRegionId(ScriptedKv.REGION.id())
        .setRegionEpoch(RegionCodec.toProto(ScriptedKv.REGION.epoch()))
        .setPeer(RegionCodec.toProto(ScriptedKv.LEADER));
  }

  /// Waits until requests and responses have released all memory, which happens after the client
  /// has its response. A leak fails here.
  void awaitMemoryReleased() {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> responses.inFlightBytes() == 0 && admission.inFlightBytes() == 0);
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static KvPair pair(String key, String value) {
    return KvPair.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  @Override
  public void close() {
    channels.close();
    front.close();
    readPool.close();
    teardown.close();
    timers.close();
    eventLoops.close();
    try {
      env.disk().deleteRecursively(dataDir);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  /// Also fails the test if a handler or a thread has thrown.
  void closeAndCheck() {
    close();
    assertThat(unexpected).isEmpty();
  }

  private static final class NoRaft implements RaftInbound {
    @Override
    public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
      throw new IllegalStateException("no raft here");
    }

    @Override
    public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
      throw new IllegalStateException("no raft here");
    }

    @Override
    public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
      throw new IllegalStateException("no raft here");
    }
  }
}
