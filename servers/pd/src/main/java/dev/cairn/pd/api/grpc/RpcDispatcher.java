package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.api.admission.ResponseQuota;
import dev.cairn.pd.api.admission.ResponseRefusedException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kvproto.pdpb.Error;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/// Runs PD's RPC handlers: checks the request header, picks the thread, and converts results and
/// exceptions to responses and gRPC statuses. Thread-safe.
public final class RpcDispatcher {
  private final long clusterId;
  private final BooleanSupplier bootstrapped;
  private final PdService.Threads threads;
  private final Consumer<Throwable> onFatal;

  /// `onFatal` receives failures that must stop PD.
  public RpcDispatcher(
      long clusterId,
      BooleanSupplier bootstrapped,
      PdService.Threads threads,
      Consumer<Throwable> onFatal) {
    this.clusterId = clusterId;
    this.bootstrapped = bootstrapped;
    this.threads = threads;
    this.onFatal = onFatal;
  }

  /// Runs `work` on the calling thread; it must not block.
  public <T> void respond(RequestHeader header, StreamObserver<T> out, Supplier<T> work) {
    if (checkClusterId(header, out)) {
      run(out, work);
    }
  }

  /// Runs `work`, which may wait for a metadata commit, on the commit pool.
  public <T> void respondOnCommitPool(
      RequestHeader header, StreamObserver<T> out, Supplier<T> work) {
    submitToCommitPool(header, out, () -> run(out, work));
  }

  /// Runs `work` on the commit pool, and responds when its result is complete.
  public <T> void respondWhenComplete(
      RequestHeader header, StreamObserver<T> out, Supplier<CompletableFuture<T>> work) {
    submitToCommitPool(
        header,
        out,
        () -> {
          var result = callOrFail(out, work);
          if (result != null) {
            var _ = result.whenComplete((_, _) -> run(out, () -> join(result)));
          }
        });
  }

  private void submitToCommitPool(RequestHeader header, StreamObserver<?> out, Runnable task) {
    if (checkClusterId(header, out) && !threads.commitPool().tryExecute(task)) {
      out.onError(
          Status.UNAVAILABLE
              .withDescription(
                  "PD is busy: too many requests are waiting for metadata commits; retry later")
              .asRuntimeException());
    }
  }

  private static <T> T join(CompletableFuture<T> completed) {
    try {
      return completed.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof CairnException cause) {
        throw new CairnException(cause.code(), String.valueOf(cause.getMessage()), e);
      }
      throw Status.fromThrowable(e).withCause(e).asRuntimeException();
    }
  }

  /// Runs `work` on the slow query pool, unless the call has timed out or was cancelled by then.
  <T> void respondOnSlowQueryPool(
      RequestHeader header, StreamObserver<T> out, Function<ResponseQuota.Reservation, T> work) {
    var context = ServiceRequestContext.current();
    Runnable query =
        () -> {
          if (!context.isCancelled()) {
            run(out, () -> work.apply(ResponseQuota.of(context)));
          }
        };
    if (checkClusterId(header, out) && !threads.slowQueryPool().tryExecute(query)) {
      out.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(RateLimitDecorator.RATE_LIMIT_MESSAGE)
              .asRuntimeException());
    }
  }

  /// Submits `work` to the commit pool; false if its queue is full.
  boolean trySubmitToCommitPool(Runnable work) {
    return threads.commitPool().tryExecute(work);
  }

  /// Whether the request is for this cluster; fails `out` if not.
  boolean checkClusterId(RequestHeader header, StreamObserver<?> out) {
    if (header.getClusterId() == clusterId) {
      return true;
    }
    out.onError(
        Status.FAILED_PRECONDITION
            .withDescription(
                "mismatch cluster id, need "
                    + Long.toUnsignedString(clusterId)
                    + " but got "
                    + Long.toUnsignedString(header.getClusterId()))
            .asRuntimeException());
    return false;
  }

  /// A success header.
  public ResponseHeader okHeader() {
    return ResponseHeader.newBuilder().setClusterId(clusterId).build();
  }

  public ResponseHeader errorHeader(ErrorType type, String message) {
    return ResponseHeader.newBuilder()
        .setClusterId(clusterId)
        .setError(Error.newBuilder().setType(type).setMessage(message))
        .build();
  }

  /// A success header, or NOT_BOOTSTRAPPED before bootstrap.
  public ResponseHeader bootstrapCheckedHeader() {
    return bootstrapped.getAsBoolean()
        ? okHeader()
        : errorHeader(ErrorType.NOT_BOOTSTRAPPED, "cluster is not bootstrapped");
  }

  /// Converts an internal failure to a status, and reports it to `onFatal` if it is fatal.
  StatusRuntimeException onFailure(CairnException e) {
    switch (e.code()) {
      case DISK_FULL, DISK_FAILED, FILE_CORRUPT, BUG -> onFatal.accept(e);
      case CONFIG_INVALID,
          ADDRESS_IN_USE,
          DATA_DIR_IN_USE,
          DATA_DIR_FOREIGN,
          DATA_VERSION_UNKNOWN,
          PD_UNREACHABLE,
          CLUSTER_MISMATCH,
          PD_NOT_LEADING,
          MEMBER_REMOVED,
          MEMBER_OUTDATED,
          REQUEST_FAILED -> {}
    }
    return status(e.code()).withDescription(e.getMessage()).withCause(e).asRuntimeException();
  }

  private static Status status(ErrorCode code) {
    return switch (code) {
      case REQUEST_FAILED -> Status.FAILED_PRECONDITION;
      case PD_NOT_LEADING -> Status.UNAVAILABLE;
      default -> Status.INTERNAL;
    };
  }

  private <T> void run(StreamObserver<T> out, Supplier<T> work) {
    T response = callOrFail(out, work);
    if (response != null) {
      out.onNext(response);
      out.onCompleted();
    }
  }

  /// The result of `work`, or null after failing `out` with its exception.
  private <T> @Nullable T callOrFail(StreamObserver<?> out, Supplier<T> work) {
    try {
      return work.get();
    } catch (StatusRuntimeException e) {
      out.onError(e);
    } catch (ResponseRefusedException e) {
      out.onError(ResponseGate.status(e).asRuntimeException());
    } catch (IllegalArgumentException e) {
      out.onError(invalidArgument(e));
    } catch (CairnException e) {
      out.onError(onFailure(e));
    }
    return null;
  }

  static StatusRuntimeException invalidArgument(IllegalArgumentException e) {
    return Status.INVALID_ARGUMENT
        .withDescription(e.getMessage())
        .withCause(e)
        .asRuntimeException();
  }
}
