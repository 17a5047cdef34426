package dev.cairn.server.handler;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.server.admission.Demand;
import dev.cairn.server.admission.Demand.Kind;
import dev.cairn.server.admission.Demand.Stage;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawCoprocessorRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.ScanRequest;

/// Runs a handler when [StoreAdmission] allows it. Call it within [TimeDetails#during].
public final class AdmittedHandler<Q extends Message, R extends Message>
    implements ForwardingHandler<Q, R> {
  private static final int URGENT_BYTES_MAX = 4 << 10;

  private final Rpc<?, Q, R> rpc;
  private final RequestHandler<Q, R> handler;
  private final StoreAdmission admission;
  private final R emptyResponse;
  private final FieldDescriptor regionError;

  private AdmittedHandler(Rpc.Bound<Q, R> bound, StoreAdmission admission, R emptyResponse) {
    this.rpc = bound.rpc();
    this.handler = bound.handler();
    this.admission = admission;
    this.emptyResponse = emptyResponse;
    this.regionError = emptyResponse.getDescriptorForType().findFieldByName("region_error");
  }

  /// Diagnosis and administration never wait. Neither do SQL queries, whose latency says nothing
  /// about the load: they take turns in the read pool, and end at their deadline.
  public static <Q extends Message, R extends Message> RequestHandler<Q, R> of(
      Rpc.Bound<Q, R> bound, StoreAdmission admission, R emptyResponse) {
    var rpc = bound.rpc();
    boolean isLoad = rpc.kind() == Rpc.Kind.READ || rpc.kind() == Rpc.Kind.WRITE;
    boolean isQuery =
        rpc.method().getInputType().equals(kvproto.coprocessor.Request.getDescriptor());
    return isLoad && !isQuery
        ? new AdmittedHandler<>(bound, admission, emptyResponse)
        : bound.handler();
  }

  @Override
  public RequestHandler<Q, R> delegate() {
    return handler;
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    if (request instanceof RawGetRequest get && admission.canStartPointRead(get.getContext())) {
      startRawGet(request, callback);
    } else {
      admit(request, callback);
    }
  }

  /// A cached raw get is so cheap that classifying it would add a twentieth to its cost.
  private void startRawGet(Q request, ResponseCallback<R> callback) {
    var end = new CompletableFuture<R>();
    handler.handle(
        request,
        ResponseCallback.cancellable(
            callback::isCancelled,
            response -> {
              end.complete(response);
              callback.send(response);
            }));
    if (!end.isDone()) {
      var permit = admission.countPointRead(context(request));
      var _ = end.thenAccept(response -> permit.release(resultOf(response)));
    }
  }

  private Result resultOf(R response) {
    return response.hasField(regionError) ? Result.OTHER : Result.SERVED;
  }

  private void admit(Q request, ResponseCallback<R> callback) {
    var stages = Invariant.present(TimeDetails.current(), "stages of a request");
    var weight = rpc.cost().weight().apply(request);
    var kind = kind(request, weight);
    var group =
        request instanceof RawCoprocessorRequest call
            ? call.getCoprName()
            : context(request).getResourceControlContext().getResourceGroupName();
    int bytes = request.getSerializedSize();
    admission.admit(
        new Demand(context(request), kind, group, stage(request, weight), startTs(request), bytes),
        stages,
        new PendingRequest(request, stages, callback));
  }

  private Kind kind(Q request, Cost.Weight weight) {
    if (rpc.kind() == Rpc.Kind.READ) {
      return weight == Cost.Weight.LARGE ? Kind.SCAN : Kind.POINT_READ;
    }
    return switch (request) {
      case PessimisticLockRequest _ -> Kind.LOCK;
      case RawCoprocessorRequest _ -> Kind.FUNCTION;
      default -> Kind.WRITE;
    };
  }

  private static Stage stage(Message request, Cost.Weight weight) {
    boolean isUrgent = weight == Cost.Weight.RENEWS_LEASE || isPessimisticPrewrite(request);
    if (weight == Cost.Weight.SETTLES_LOCKS
        || (isUrgent && request.getSerializedSize() <= URGENT_BYTES_MAX)) {
      return Stage.SETTLING;
    }
    boolean mayHoldLocks =
        switch (request) {
          case PrewriteRequest prewrite -> isUrgent || !prewrite.getTryOnePc();
          case PessimisticLockRequest lock -> !lock.getIsFirstLock();
          case FlushRequest _ -> true;
          default -> false;
        };
    return mayHoldLocks ? Stage.BEGUN : Stage.UNKNOWN;
  }

  /// It replaces locks that its transaction holds, and with 1PC releases them.
  private static boolean isPessimisticPrewrite(Message request) {
    return request instanceof PrewriteRequest prewrite && prewrite.getForUpdateTs() != 0;
  }

  private static long startTs(Message request) {
    long timestamp =
        switch (request) {
          case GetRequest get -> get.getVersion();
          case BatchGetRequest get -> get.getVersion();
          case ScanRequest scan -> scan.getVersion();
          case PrewriteRequest prewrite -> prewrite.getStartVersion();
          case PessimisticLockRequest lock -> lock.getStartVersion();
          default -> 0;
        };
    // The highest unsigned timestamp reads the latest value, outside of a transaction.
    return Math.max(0, timestamp);
  }

  private final class PendingRequest implements StoreAdmission.Request {
    private final Q request;
    private final TimeDetails stages;
    private final ResponseCallback<R> callback;

    PendingRequest(Q request, TimeDetails stages, ResponseCallback<R> callback) {
      this.request = request;
      this.stages = stages;
      this.callback = callback;
    }

    @Override
    public void start(Consumer<Result> onEnd) {
      ResponseCallback<R> ending =
          ResponseCallback.cancellable(
              callback::isCancelled,
              response -> {
                onEnd.accept(resultOf(response));
                callback.send(response);
              });
      try {
        stages.during(() -> handler.handle(request, ending));
      } catch (RuntimeException bug) {
        onEnd.accept(Result.OTHER);
        callback.onException(bug);
      }
    }

    @Override
    public void refuse(RegionError error) {
      callback.send(Refusals.withRegionError(emptyResponse, ErrorMapper.regionError(error)));
    }

    @Override
    public boolean isCancelled() {
      return callback.isCancelled();
    }
  }
}
