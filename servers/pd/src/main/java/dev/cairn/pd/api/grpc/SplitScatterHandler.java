package dev.cairn.pd.api.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.pd.schedule.driver.OperatorRequestResult;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.driver.RegionJob;
import dev.cairn.pd.schedule.driver.RegionJobRunner;
import dev.cairn.pd.schedule.driver.ScatterJob;
import dev.cairn.pd.schedule.driver.SplitJob;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.pdpb.ErrorType;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.ResponseHeader;
import kvproto.pdpb.ScatterRegionRequest;
import kvproto.pdpb.ScatterRegionResponse;
import kvproto.pdpb.SplitAndScatterRegionsRequest;
import kvproto.pdpb.SplitAndScatterRegionsResponse;
import kvproto.pdpb.SplitRegionsRequest;
import kvproto.pdpb.SplitRegionsResponse;

/// Handles the split and scatter RPCs. A split responds when it has finished; a scatter responds
/// once its operators exist, and clients follow them with `GetOperator`.
///
/// Thread-safe; the jobs run on their own loop.
final class SplitScatterHandler {
  private static final int SCATTER_RETRIES_MAX = 30;
  private static final int BATCH_SIZE_MAX = 65_536;

  private final RpcDispatcher dispatcher;
  private final PlacementDriver driver;
  private final Loop loop;
  private final Consumer<List<ScheduleCommand>> commandSender;
  private final Set<StreamObserver<?>> pending = ConcurrentHashMap.newKeySet();

  /// `commandSender` sends scheduling commands immediately.
  SplitScatterHandler(
      RpcDispatcher dispatcher,
      PlacementDriver driver,
      Loop loop,
      Consumer<List<ScheduleCommand>> commandSender) {
    this.dispatcher = dispatcher;
    this.driver = driver;
    this.loop = loop;
    this.commandSender = commandSender;
  }

  void split(SplitRegionsRequest request, StreamObserver<SplitRegionsResponse> out) {
    if (!checkHeader(
        request.getHeader(),
        out,
        errorHeader -> SplitRegionsResponse.newBuilder().setHeader(errorHeader).build())) {
      return;
    }
    if (rejectIfTooLarge(request.getSplitKeysCount(), out)) {
      return;
    }
    var job = new SplitJob(driver, keys(request.getSplitKeysList()));
    runJob(
        job,
        request.getRetryLimit(),
        out,
        () ->
            respond(
                out,
                SplitRegionsResponse.newBuilder()
                    .setHeader(dispatcher.okHeader())
                    .setFinishedPercentage(job.finishedPercentage())
                    .addAllRegionsId(job.regions())
                    .build()));
  }

  /// Scatters only the Regions that start at the split keys once the split has finished.
  void splitAndScatter(
      SplitAndScatterRegionsRequest request, StreamObserver<SplitAndScatterRegionsResponse> out) {
    if (!checkHeader(
        request.getHeader(),
        out,
        errorHeader ->
            SplitAndScatterRegionsResponse.newBuilder().setHeader(errorHeader).build())) {
      return;
    }
    if (rejectIfTooLarge(request.getSplitKeysCount(), out)) {
      return;
    }
    long retries = request.getRetryLimit();
    var split = new SplitJob(driver, keys(request.getSplitKeysList()));
    runJob(
        split,
        retries,
        out,
        () -> {
          var scatter = new ScatterJob(driver, split.regions(), request.getGroup());
          runJob(
              scatter,
              Math.min(retries, SCATTER_RETRIES_MAX),
              out,
              () ->
                  respond(
                      out,
                      SplitAndScatterRegionsResponse.newBuilder()
                          .setHeader(dispatcher.okHeader())
                          .setSplitFinishedPercentage(split.finishedPercentage())
                          .setScatterFinishedPercentage(scatter.finishedPercentage())
                          .addAllRegionsId(split.regions())
                          .build()));
        });
  }

  void scatter(ScatterRegionRequest request, StreamObserver<ScatterRegionResponse> out) {
    if (!checkHeader(
        request.getHeader(),
        out,
        errorHeader -> ScatterRegionResponse.newBuilder().setHeader(errorHeader).build())) {
      return;
    }
    if (rejectIfTooLarge(request.getRegionsIdCount(), out)) {
      return;
    }
    if (request.getRegionsIdList().isEmpty()) {
      loop.execute(() -> scatterOne(request, out));
      return;
    }
    var job = new ScatterJob(driver, request.getRegionsIdList(), request.getGroup());
    runJob(
        job,
        Math.min(request.getRetryLimit(), SCATTER_RETRIES_MAX),
        out,
        () ->
            respond(
                out,
                ScatterRegionResponse.newBuilder()
                    .setHeader(scatterHeader(request.getRegionsIdList()))
                    .setFinishedPercentage(job.finishedPercentage())
                    .addAllFailedRegionsId(job.failed())
                    .build()));
  }

  /// A client that scatters a single Region checks only the header, and retries on an error.
  private ResponseHeader scatterHeader(List<Long> ids) {
    return ids.size() == 1 && driver.region(ids.getFirst()) == null
        ? dispatcher.errorHeader(
            ErrorType.REGION_NOT_FOUND, "region " + ids.getFirst() + " not found")
        : dispatcher.okHeader();
  }

  /// The request form of older clients: one Region, no retries.
  private void scatterOne(ScatterRegionRequest request, StreamObserver<ScatterRegionResponse> out) {
    var response = ScatterRegionResponse.newBuilder();
    try {
      switch (driver.scatter(request.getRegionId(), request.getGroup())) {
        case OperatorRequestResult.Accepted(var command) -> {
          if (command != null) {
            commandSender.accept(List.of(command));
          }
          response.setHeader(dispatcher.okHeader()).setFinishedPercentage(100);
        }
        case OperatorRequestResult.UnknownRegion(var id) ->
            response.setHeader(
                dispatcher.errorHeader(ErrorType.REGION_NOT_FOUND, "region " + id + " not found"));
        case OperatorRequestResult.Refused(var reason) -> {
          out.onError(Status.UNKNOWN.withDescription(reason).asRuntimeException());
          return;
        }
      }
    } catch (CairnException e) {
      out.onError(dispatcher.onFailure(e));
      return;
    }
    respond(out, response.build());
  }

  /// Fails the pending RPCs. Call after the loop has stopped.
  void close() {
    pending.forEach(
        out -> out.onError(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException()));
  }

  private void runJob(RegionJob job, long retries, StreamObserver<?> out, Runnable onFinished) {
    pending.add(out);
    RegionJobRunner.start(
        loop,
        commandSender,
        job,
        // Unsigned on the wire.
        retries < 0 ? Long.MAX_VALUE : retries,
        new RegionJobRunner.Callback() {
          @Override
          public boolean isCancelled() {
            boolean cancelled = SplitScatterHandler.isGone(out);
            if (cancelled) {
              pending.remove(out);
            }
            return cancelled;
          }

          @Override
          public void onFinished() {
            pending.remove(out);
            onFinished.run();
          }

          @Override
          public void onFailed(CairnException cause) {
            pending.remove(out);
            out.onError(dispatcher.onFailure(cause));
          }
        });
  }

  private <R> boolean checkHeader(
      RequestHeader request, StreamObserver<R> out, Function<ResponseHeader, R> errorResponse) {
    if (!dispatcher.checkClusterId(request, out)) {
      return false;
    }
    var header = dispatcher.bootstrapCheckedHeader();
    if (header.hasError()) {
      respond(out, errorResponse.apply(header));
      return false;
    }
    return true;
  }

  private static boolean rejectIfTooLarge(int count, StreamObserver<?> out) {
    if (count <= BATCH_SIZE_MAX) {
      return false;
    }
    out.onError(
        Status.INVALID_ARGUMENT
            .withDescription(
                "at most "
                    + BATCH_SIZE_MAX
                    + " keys or Regions are allowed per request, not "
                    + count)
            .asRuntimeException());
    return true;
  }

  private static List<Key> keys(List<ByteString> keys) {
    return keys.stream().map(RegionCodec::key).toList();
  }

  private static boolean isGone(StreamObserver<?> out) {
    return ((ServerCallStreamObserver<?>) out).isCancelled();
  }

  private static <R> void respond(StreamObserver<R> out, R response) {
    if (!isGone(out)) {
      out.onNext(response);
      out.onCompleted();
    }
  }
}
