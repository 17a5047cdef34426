package dev.cairn.server.grpc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.Engine;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.SortedMap;
import kvproto.debugpb.BottommostLevelCompaction;
import kvproto.debugpb.CompactRequest;
import kvproto.debugpb.CompactResponse;
import kvproto.debugpb.DB;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles `Debug.Compact` on a thread of its own. Thread-safe.
///
/// The bounds are engine keys, as in TiKV. One compaction runs at a time, and a second call fails
/// with ABORTED. Cancelling the call cancels the compaction.
public final class CompactHandler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CompactHandler.class);
  private static final int THREADS_MAX = 64;

  private final Engine engine;
  private final Loops.Pool pool;

  // Guarded by this.
  private @Nullable Compaction running;
  private boolean closed;

  /// Takes ownership of `pool`, which needs one thread and room for one task.
  public CompactHandler(Engine engine, Loops.Pool pool) {
    this.engine = engine;
    this.pool = pool;
  }

  /// The engine's statistics, which show what a compaction has freed. May block on the disk.
  SortedMap<String, Long> statistics() {
    return engine.statistics();
  }

  void handle(CompactRequest request, ServerCallStreamObserver<CompactResponse> observer) {
    var family = family(request.getCf());
    if (family == null) {
      respond(
          observer,
          Status.INVALID_ARGUMENT.withDescription(
              "unknown column family '%s'; use default, lock, write or raft"
                  .formatted(request.getCf())));
      return;
    }
    String invalid = validate(request);
    if (invalid != null) {
      respond(observer, Status.INVALID_ARGUMENT.withDescription(invalid));
      return;
    }
    var range =
        new KeyRange(
            Key.of(request.getFromKey().toByteArray()), Key.of(request.getToKey().toByteArray()));
    boolean bottommost = request.getBottommostLevelCompaction() != BottommostLevelCompaction.Skip;
    var compaction =
        engine.compaction(family, range, new Compaction.Options(request.getThreads(), bottommost));
    observer.setOnCancelHandler(compaction::cancel);
    var refusal = start(compaction, () -> respond(observer, run(compaction, family)));
    if (refusal != null) {
      respond(observer, refusal);
    }
  }

  private static @Nullable ColumnFamily family(String name) {
    return name.equals(ColumnFamily.RAFT.familyName())
        ? ColumnFamily.RAFT
        : ColumnFamily.ofData(name);
  }

  private static @Nullable String validate(CompactRequest request) {
    if (request.getDb() != DB.KV) {
      return "db must be KV; the Raft log is not in RocksDB and frees its space by itself";
    }
    if (request.getThreads() < 0 || request.getThreads() > THREADS_MAX) {
      return "threads must be at most " + THREADS_MAX;
    }
    if (request.getBottommostLevelCompaction() == BottommostLevelCompaction.UNRECOGNIZED) {
      return "unknown bottommost_level_compaction " + request.getBottommostLevelCompactionValue();
    }
    var from = Key.of(request.getFromKey().toByteArray());
    var to = Key.of(request.getToKey().toByteArray());
    if (Math.max(from.length(), to.length()) > Engine.KEY_BYTES_MAX) {
      return "from_key and to_key must not exceed " + Engine.KEY_BYTES_MAX + " bytes";
    }
    return to.isEmpty() || from.compareTo(to) < 0 ? null : "from_key must be less than to_key";
  }

  /// Returns why the task cannot start, or null.
  private synchronized @Nullable Status start(Compaction compaction, Runnable task) {
    if (running != null) {
      return Status.ABORTED.withDescription(
          "another manual compaction is running on this store; repeat the call when it is over");
    }
    if (closed || !pool.tryExecute(task)) {
      return Status.UNAVAILABLE.withDescription("the store is stopping");
    }
    running = compaction;
    return null;
  }

  private Status run(Compaction compaction, ColumnFamily family) {
    log.atInfo().addKeyValue("cf", family.familyName()).log("manual compaction started");
    try {
      boolean completed = compaction.run();
      log.atInfo()
          .addKeyValue("cf", family.familyName())
          .addKeyValue("completed", completed)
          .log("manual compaction ended");
      // A caller that cancelled gets no response.
      return completed ? Status.OK : Status.UNAVAILABLE.withDescription("the store is stopping");
    } catch (CairnException failure) {
      log.atWarn().setCause(failure).log("manual compaction failed; check the disk");
      return Status.INTERNAL.withDescription(failure.getMessage());
    } finally {
      finish();
    }
  }

  private synchronized void finish() {
    running = null;
  }

  private static void respond(ServerCallStreamObserver<CompactResponse> observer, Status status) {
    if (status.isOk()) {
      UnaryCalls.respond(observer, CompactResponse.getDefaultInstance());
    } else {
      observer.onError(status.asRuntimeException());
    }
  }

  private synchronized void cancel() {
    closed = true;
    if (running != null) {
      running.cancel();
    }
  }

  /// Cancels a running compaction and waits for it.
  @Override
  public void close() {
    cancel();
    pool.close();
  }
}
