package dev.cairn.server.feature.coprocessor;

import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.coprocessor.Coprocessor;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.mvcc.KeyErrorException;
import dev.cairn.coprocessor.mvcc.MvccSource;
import dev.cairn.coprocessor.task.Task;
import dev.cairn.coprocessor.task.TaskInput;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.txn.TxnReadContext;
import kvproto.coprocessor.Response;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a Coprocessor request on a snapshot of a Region that has granted the read.
///
/// It runs in time slices and goes to the back of the read pool's queue after each, so a long scan
/// delays other reads by about one slice. The deadline and cancellation are checked between steps
/// and during long ones.
///
/// Thread: one read thread at a time.
final class CoprocessorRun {
  private static final Logger log = LoggerFactory.getLogger(CoprocessorRun.class);
  private static final long SLICE_NANOS = 2_000_000;

  /// BatchCommands cannot cancel a request, so a store never learns that a query was killed. A page
  /// therefore ends after this much work, and a killed query does not ask for the next.
  private static final long PAGE_NANOS = 250_000_000;

  /// For the batch and the pairs read ahead, which a request holds between slices.
  private static final long SUSPENDED_BYTES = 1 << 20;

  private final Services services;
  private final ReadExecutor executor;
  private final CoprocessorQuery query;
  private final RegionView view;
  private final CoprocessorMemory memory;
  private final ResponseCallback<Response> callback;
  private final MvccReadOptions options;
  private @Nullable Snapshot snapshot;
  private @Nullable Opened opened;
  private long processNanos;
  private boolean wasSuspended;

  /// @param requestBytesMax the memory that one request may hold
  record Services(
      TxnReadContext reads,
      RandomSource random,
      long requestBytesMax,
      CoprocessorMetrics metrics) {}

  private record Opened(MvccSource source, Task task) {}

  /// Ends the request early with `response`.
  private static final class StoppedException extends RuntimeException {
    private final transient Response response;

    StoppedException(Response response) {
      super(null, null, false, false);
      this.response = response;
    }
  }

  CoprocessorRun(
      Services services,
      CoprocessorQuery query,
      RegionView view,
      RequestMemory requestMemory,
      ResponseCallback<Response> callback) {
    this.services = services;
    this.executor = services.reads().readExecutor();
    this.query = query;
    this.view = view;
    this.memory = new CoprocessorMemory(requestMemory, services.requestBytesMax());
    this.callback = callback;
    this.options =
        TxnReadContext.readOptions(query.request().getContext(), query.request().getStartTs());
  }

  /// Runs one slice, then responds or queues the next.
  @SuppressWarnings("ThreadPriorityCheck") // no result depends on the yield
  void run() {
    long start = executor.clock().monotonicNanos();
    var response = runSliceOrFail();
    processNanos += executor.clock().monotonicNanos() - start;
    if (response == null) {
      // Point reads run on the event loops, which would otherwise wait for this thread's core.
      Thread.yield();
      var busy = executor.resume(query.request().getContext(), this::run);
      if (busy == null) {
        return;
      }
      response = CoprocessorResponses.regionError(busy);
    }
    finish(withDetails(response));
  }

  /// Quotas are charged by these details, so a failed request has them too.
  private Response withDetails(Response response) {
    if (opened == null) {
      return response;
    }
    long waitNanos = executor.clock().monotonicNanos() - query.arrivedNanos() - processNanos;
    return response.toBuilder()
        .setExecDetailsV2(CoprocessorResponses.details(opened.source, waitNanos, processNanos))
        .build();
  }

  private @Nullable Response runSliceOrFail() {
    try {
      return runSlice();
    } catch (StoppedException stopped) {
      return stopped.response;
    } catch (KeyErrorException blocked) {
      var error = TxnReadContext.keyError(blocked.key(), blocked.result(), options);
      return CoprocessorResponses.keyError(Invariant.present(error, "error of a blocked read"));
    } catch (RecordException unreadable) {
      return CoprocessorResponses.error(unreadable.getMessage() + RecordException.ADVICE);
    } catch (RequestException | SqlException refused) {
      return CoprocessorResponses.error(String.valueOf(refused.getMessage()));
    } catch (RequestRefusedException refused) {
      return CoprocessorResponses.regionError(refused.error());
    } catch (CorruptDataException corrupt) {
      return CoprocessorResponses.regionError(RegionError.ServerBusy.of(corrupt));
    } catch (CairnException engineFailure) {
      close();
      throw engineFailure;
    } catch (RuntimeException | StackOverflowError bug) {
      // A query changes no shared state, so one that hits a bug need not stop the store.
      log.atError()
          .setCause(bug)
          .addKeyValue("region", view.region().id())
          .log(
              "coprocessor request failed unexpectedly; the store keeps serving; please report this");
      return CoprocessorResponses.error("internal error in Cairn's coprocessor: " + bug);
    }
  }

  /// Returns the response, or null if the request needs another slice.
  private @Nullable Response runSlice() {
    long start = executor.clock().monotonicNanos();
    if (opened == null) {
      services.metrics().onStarted(query, start);
    }
    var running = opened == null ? open() : opened;
    for (long now = start; now - start < SLICE_NANOS; ) {
      checkStop(now);
      var result = running.task.step();

      now = executor.clock().monotonicNanos();

      if (result != null) {
        // Again, because GC destroys the files of a dropped table also under open snapshots.
        checkSafePoint();
        return CoprocessorResponses.result(result, query.keyspace(), view.bucketsVersion());
      }
    }
    if (processNanos + executor.clock().monotonicNanos() - start >= PAGE_NANOS) {
      running.task.endPage();
    }
    if (!wasSuspended) {
      wasSuspended = true;
      memory.reserve(SUSPENDED_BYTES);
    }
    return null;
  }

  private void checkSafePoint() {
    var belowSafePoint = SafePointCheck.range(view, query.storedSpan(), options.timestamp());
    if (belowSafePoint != null) {
      throw new StoppedException(CoprocessorResponses.keyError(belowSafePoint));
    }
  }

  private void checkStop() {
    checkStop(executor.clock().monotonicNanos());
  }

  private void checkStop(long nowNanos) {
    if (callback.isCancelled()) {
      throw new StoppedException(CoprocessorResponses.error("the request was cancelled"));
    }
    if (query.isPastDeadline(nowNanos)) {
      throw new StoppedException(CoprocessorResponses.regionError(ErrorMapper.deadlineExceeded()));
    }
  }

  /// Takes the snapshot and opens the task.
  private Opened open() {
    var span = query.storedSpan();
    if (!view.region().range().contains(span)) {
      throw new StoppedException(CoprocessorResponses.rangeOutside(view.region()));
    }
    var reads = services.reads();
    var memoryLocks = reads.memoryLocks().prepareSnapshotRead(options.timestamp(), span);
    var taken = view.snapshot();
    snapshot = taken;
    checkSafePoint();
    var source = new MvccSource(taken, memoryLocks, reads.newest(), options, query.keyspace());
    var resources = new Resources(executor.clock(), services.random(), memory, this::checkStop);
    var request = query.request();
    var input = new TaskInput(request.getData(), query.ranges(), query.paging(), source, resources);
    opened = new Opened(source, Coprocessor.open(request.getTp(), input));
    return opened;
  }

  private void finish(Response response) {
    if (opened != null) {
      view.countRead(
          query.storedSpan().start(), query.storedSpan().end(), opened.source.bytesRead());
    }
    // After the read: removing a replica deletes files under open snapshots too.
    var removed = view.confirm();
    close();
    callback.send(removed == null ? response : CoprocessorResponses.regionError(removed));
  }

  private void close() {
    if (opened != null) {
      opened.task.close();
      opened.source.close();
    }
    if (snapshot != null) {
      snapshot.close();
    }
  }
}
