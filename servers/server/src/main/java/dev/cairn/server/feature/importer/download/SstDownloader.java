package dev.cairn.server.feature.importer.download;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.grpc.UnaryCalls;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import kvproto.import_sstpb.DownloadRequest;
import kvproto.import_sstpb.DownloadResponse;
import kvproto.import_sstpb.IngestResponse;
import kvproto.import_sstpb.SSTMeta;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;
import kvproto.import_sstpb.SetDownloadSpeedLimitResponse;
import kvproto.kvrpcpb.Context;

/// Serves the calls with which BR restores a backup.
///
/// Every replica gets `Download`, but only the leader is asked to ingest, and it replicates the
/// pairs itself. So a download only fetches and verifies the file and finds its first and last key.
/// [DownloadIngest] decompresses and rewrites it.
///
/// Thread-safe. The calls run on two pools, so that slow downloads do not delay ingests.
public final class SstDownloader {
  private static final int UUID_BYTES = 16;
  private static final int QUEUED_CALLS_MAX = 1024;

  /// Each holds a share of the memory quota; see `BulkWrites.ingestBytes`.
  private static final int INGEST_THREADS = 4;

  /// A download holds up to 8 MiB, so all together take at most an eighth of the heap.
  private static final long HEAP_BYTES_PER_THREAD = 64 << 20;

  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(10);

  private final StoreContext context;
  private final Loop loop;
  private final DownloadLimiter limiter;
  private final FetchedFiles files;
  private final PendingDownloads pending;
  private final PartnerFiles partners;
  private final DownloadIngest.Dependencies ingestDependencies;
  private final Loops.Pool downloads;
  private final Loops.Pool ingests;
  private final Set<CallWaiter> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  /// @param loop runs timers and deletes unused files
  /// @param directory exists; the downloader's files in it end with `.sst`
  public SstDownloader(
      StoreContext context, RequestPaths paths, Loop loop, Path directory, int threads) {
    var env = context.env();
    this.context = context;
    this.loop = loop;
    limiter = new DownloadLimiter(env.clock());
    files = new FetchedFiles(env, directory, context.hasDiskSpace(), limiter);
    pending = new PendingDownloads(env.clock(), context.memory().heap());
    partners = new PartnerFiles(pending);
    ingestDependencies =
        new DownloadIngest.Dependencies(
            paths.kv(),
            paths.guard(),
            paths.reads().quota(),
            context.txn().maxTsLimit(),
            env.clock(),
            files);
    var loops = context.unwatchedEnv().loops();
    int downloadThreads = Math.clamp(context.memory().heap() / HEAP_BYTES_PER_THREAD, 1, threads);
    downloads = loops.pool("import-download", downloadThreads, QUEUED_CALLS_MAX, context.onFatal());
    context.teardown().push("download threads", downloads::close);
    ingests = loops.pool("import-ingest", INGEST_THREADS, QUEUED_CALLS_MAX, context.onFatal());
    context.teardown().push("download ingest threads", ingests::close);
    context.teardown().push("downloads", this::stop);
    Periodic.runLater(loop, CLEANUP_INTERVAL, this::cleanUp);
  }

  private void cleanUp() {
    pending.removeExpired();
    files.evict();
  }

  /// Ends all calls, and those that arrive later, with UNAVAILABLE.
  public void stop() {
    stopping = true;
    calls.forEach(CallWaiter::cancel);
  }

  /// Serves `SetDownloadSpeedLimit`.
  public void setSpeedLimit(
      SetDownloadSpeedLimitRequest request,
      StreamObserver<SetDownloadSpeedLimitResponse> observer) {
    try {
      limiter.set(request);
      UnaryCalls.respond(observer, SetDownloadSpeedLimitResponse.getDefaultInstance());
    } catch (RefusedException e) {
      UnaryCalls.fail(observer, Status.INVALID_ARGUMENT, e.getMessage());
    }
  }

  /// Serves `Download`.
  public void download(DownloadRequest request, StreamObserver<DownloadResponse> observer) {
    partners.onDownloadStarted(request.getName());
    Runnable onEnd = () -> partners.onDownloadEnded(request.getName());
    if (!submit(downloads, observer, call -> download(request, call), onEnd)) {
      onEnd.run();
      UnaryCalls.respond(
          observer, refusal(request, "too many downloads are waiting on this store"));
    }
  }

  private DownloadResponse download(DownloadRequest request, CallWaiter call) {
    if (request.getSstsCount() > 0 || request.getSortedRewriteRulesCount() > 0) {
      return refusal(request, "Download takes one file and one rule, in sst and rewrite_rule");
    }
    if (request.getSst().getUuid().size() != UUID_BYTES) {
      return refusal(request, "sst.uuid must have 16 bytes");
    }
    try {
      var download = Download.of(request, files, call);
      if (download == null) {
        return DownloadResponse.newBuilder().setIsEmpty(true).build();
      }
      pending.add(download);
      return DownloadResponse.newBuilder().setRange(download.range()).build();
    } catch (CairnException | RecordException e) {
      return refusal(request, String.valueOf(e.getMessage()));
    }
  }

  private static DownloadResponse refusal(DownloadRequest request, String reason) {
    var response = DownloadResponse.newBuilder();
    response.getErrorBuilder().setMessage(RefusedException.about(request.getName(), reason));
    return response.build();
  }

  /// Whether any of the files was downloaded, rather than written or uploaded.
  public boolean hasAny(List<SSTMeta> metas) {
    return metas.stream().anyMatch(meta -> pending.get(meta) != null);
  }

  /// Serves an ingest of downloaded files.
  public void ingest(Context region, List<SSTMeta> metas, StreamObserver<IngestResponse> observer) {
    var layouts = new ArrayList<FileLayout>();
    for (var meta : metas.stream().distinct().toList()) {
      var download = pending.get(meta);
      if (download == null) {
        var uuid = HexFormat.of().formatHex(meta.getUuid().toByteArray());
        UnaryCalls.respond(
            observer, ingestError("download " + uuid + " not found or expired; repeat it"));
        return;
      }
      layouts.add(new FileLayout(download, meta.getApiVersion(), context.rawRules()));
    }
    if (!submit(ingests, observer, call -> ingest(region, layouts, call), () -> {})) {
      UnaryCalls.respond(observer, ingestError(ingestDependencies.quota().busyError()));
    }
  }

  private IngestResponse ingest(Context region, List<FileLayout> layouts, CallWaiter call) {
    PartnerFiles.Ingest ingest =
        all -> {
          var error = new DownloadIngest(ingestDependencies, region, all, call).run();
          // A partner's own call looks for this download in turn.
          if (error == null && all.size() == layouts.size()) {
            layouts.forEach(layout -> pending.remove(layout.file().request().getSst()));
          }
          return error;
        };
    try {
      var first = layouts.getFirst();
      boolean mayHavePartner = layouts.size() == 1 && first.file().request().getIsRawKv();
      var error = mayHavePartner ? partners.ingest(first, call, ingest) : ingest.run(layouts);
      return error == null ? IngestResponse.getDefaultInstance() : ingestError(error);
    } catch (CairnException e) {
      return ingestError(String.valueOf(e.getMessage()));
    }
  }

  private static IngestResponse ingestError(RegionError error) {
    return IngestResponse.newBuilder().setError(ErrorMapper.regionError(error)).build();
  }

  private static IngestResponse ingestError(String message) {
    var response = IngestResponse.newBuilder();
    response.getErrorBuilder().setMessage(message);
    return response.build();
  }

  /// Responds with the result of `work`, and then runs `onEnd`. Returns false if the pool's queue
  /// is full.
  private <R> boolean submit(
      Loops.Pool pool, StreamObserver<R> observer, Function<CallWaiter, R> work, Runnable onEnd) {
    var call = new CallWaiter(loop);
    ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(call::cancel);
    return pool.tryExecute(() -> {
      run(call, observer, work);
      onEnd.run();
    });
  }

  private <R> void run(CallWaiter call, StreamObserver<R> observer, Function<CallWaiter, R> work) {
    calls.add(call);
    try {
      if (stopping) {
        call.cancel();
      }
      call.checkActive();
      UnaryCalls.respond(observer, work.apply(call));
    } catch (CancellationException _) {
      // A client that has cancelled does not get this.
      UnaryCalls.fail(observer, Status.UNAVAILABLE, "the store is stopping");
    } catch (RuntimeException bug) {
      UnaryCalls.fail(observer, Status.INTERNAL, bug.toString());
      context.onRequestFailure().accept(bug);
    } finally {
      calls.remove(call);
    }
  }
}
