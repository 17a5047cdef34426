package dev.cairn.server.handler;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.admission.RequestSize;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import kvproto.errorpb.Error;
import org.jspecify.annotations.Nullable;

/// Gives every request of an RPC its [MemoryPermit], from its admission to its response. Call it
/// within [TimeDetails#during].
///
/// A run that lacked memory has had no effect, and responds with ServerIsBusy. The request then
/// waits for its turn and runs again. It waits outside of admission, where it would take the place
/// of a small request.
public final class MeteredHandler<Q extends Message, R extends Message>
    implements ForwardingHandler<Q, R> {
  /// For a request that states no time limit.
  private static final long WAIT_MILLIS_DEFAULT = 2_000;

  private static final long WAIT_MILLIS_MAX = 10_000;

  /// A request has half of its time left when its wait ends.
  private static final int WAIT_DIVISOR = 2;

  private final Dependencies dependencies;
  private final RequestHandler<Q, R> admitted;
  private final boolean isWrite;
  private final List<FieldDescriptor> repeatedFields;
  private final R emptyResponse;
  private final FieldDescriptor regionError;

  /// @param callingThread an executor that continues a request where it is being dispatched now
  public record Dependencies(
      ReplicatedKv kv, MemoryAdmission memory, Supplier<Executor> callingThread) {}

  private MeteredHandler(
      Rpc.Bound<Q, R> bound, Dependencies dependencies, StoreAdmission admission, R emptyResponse) {
    var rpc = bound.rpc();
    this.dependencies = dependencies;
    this.admitted =
        AdmittedHandler.of(
            new Rpc.Bound<>(rpc, new Starting(bound.handler())), admission, emptyResponse);
    this.isWrite = rpc.kind() == Rpc.Kind.WRITE;
    this.repeatedFields =
        rpc.method().getInputType().getFields().stream()
            .filter(field -> field.isRepeated() && !field.isPackable())
            .toList();
    this.emptyResponse = emptyResponse;
    this.regionError = emptyResponse.getDescriptorForType().findFieldByName("region_error");
  }

  /// Puts a row's handler under admission and the memory quota, if it can send a Region error.
  public static <Q extends Message, R extends Message> RequestHandler<Q, R> of(
      Rpc.Bound<Q, R> bound, Dependencies dependencies, StoreAdmission admission, R emptyResponse) {
    return emptyResponse.getDescriptorForType().findFieldByName("region_error") == null
        ? AdmittedHandler.of(bound, admission, emptyResponse)
        : new MeteredHandler<>(bound, dependencies, admission, emptyResponse);
  }

  @Override
  public RequestHandler<Q, R> delegate() {
    return admitted;
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var stages = currentStages();
    var permit = dependencies.memory.newPermit(sizeOf(request));
    stages.setMemory(permit);
    try {
      admitted.handle(request, new Call(request, stages, permit, callback));
    } catch (RuntimeException bug) {
      permit.close();
      throw bug;
    }
  }

  private static TimeDetails currentStages() {
    return Invariant.present(TimeDetails.current(), "stages of a request");
  }

  private RequestSize sizeOf(Q request) {
    var context = context(request);
    long items = (long) context.getResolvedLocksCount() + context.getCommittedLocksCount();
    for (int i = 0; i < repeatedFields.size(); i++) {
      items += request.getRepeatedFieldCount(repeatedFields.get(i));
    }
    return new RequestSize(request.getSerializedSize(), items, isWrite);
  }

  private R refusal(RegionError error) {
    return Refusals.withRegionError(emptyResponse, ErrorMapper.regionError(error));
  }

  /// Reserves the memory of a request that has been admitted.
  private final class Starting implements ForwardingHandler<Q, R> {
    private final RequestHandler<Q, R> handler;

    Starting(RequestHandler<Q, R> handler) {
      this.handler = handler;
    }

    @Override
    public RequestHandler<Q, R> delegate() {
      return handler;
    }

    @Override
    public void handle(Q request, ResponseCallback<R> callback) {
      var permit = (MemoryPermit) Invariant.present(currentStages().memory(), "memory permit");
      long region = context(request).getRegionId();
      var error = permit.start(region);
      if (error == null) {
        handler.handle(request, callback);
      } else {
        // Writes that are stuck on a hung disk keep their memory.
        var redirect = dependencies.kv.redirect(region);
        callback.send(refusal(redirect == null ? error : redirect));
      }
    }
  }

  /// One request, over all of its runs.
  private final class Call implements ResponseCallback<R> {
    private final Q request;
    private final TimeDetails stages;
    private final MemoryPermit permit;
    private final ResponseCallback<R> callback;
    private final Executor thread = dependencies.callingThread.get();

    Call(Q request, TimeDetails stages, MemoryPermit permit, ResponseCallback<R> callback) {
      this.request = request;
      this.stages = stages;
      this.permit = permit;
      this.callback = callback;
    }

    @Override
    public void send(R response) {
      if (permit.needsTurn() && ((Error) response.getField(regionError)).hasServerIsBusy()) {
        permit.awaitTurn(waitLeft(), error -> thread.execute(() -> onWaitEnd(error)));
      } else {
        finish(response);
      }
    }

    /// The response takes its own quota before the permit gives up the room for it.
    private void finish(R response) {
      try (permit) {
        callback.send(response);
      }
    }

    /// A read with a busy threshold would rather go to another replica than wait for longer.
    private Duration waitLeft() {
      var context = context(request);
      long limit = context.getMaxExecutionDurationMs();
      long millis =
          limit > 0 ? Math.min(limit / WAIT_DIVISOR, WAIT_MILLIS_MAX) : WAIT_MILLIS_DEFAULT;
      long threshold = context.getBusyThresholdMs();
      return Duration.ofMillis(threshold > 0 ? Math.min(millis, threshold) : millis)
          .minus(stages.elapsed());
    }

    private void onWaitEnd(@Nullable RegionError error) {
      if (error != null || isCancelled()) {
        finish(refusal(error != null ? error : RegionError.ServerBusy.DEADLINE_EXCEEDED));
        return;
      }
      try {
        stages.begun();
        stages.during(() -> admitted.handle(request, this));
      } catch (RuntimeException bug) {
        onException(bug);
      }
    }

    @Override
    public boolean isCancelled() {
      return callback.isCancelled();
    }

    @Override
    public void onException(RuntimeException bug) {
      permit.close();
      callback.onException(bug);
    }
  }
}
