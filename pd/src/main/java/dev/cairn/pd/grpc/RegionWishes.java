package dev.cairn.pd.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.driver.Pursuit;
import dev.cairn.pd.driver.ScatterWish;
import dev.cairn.pd.driver.SplitWish;
import dev.cairn.pd.driver.Wish;
import dev.cairn.pd.driver.WishOutcome;
import dev.cairn.pd.operator.Order;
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
final class RegionWishes {
  private static final int SCATTER_RETRIES_MAX = 30;
  private static final int AT_ONCE_MAX = 65_536;

  private final Calls calls;
  private final Driver driver;
  private final Loop loop;
  private final Consumer<List<Order>> orders;
  private final Set<StreamObserver<?>> waiting = ConcurrentHashMap.newKeySet();

  /// `orders` sends scheduling commands immediately.
  RegionWishes(Calls calls, Driver driver, Loop loop, Consumer<List<Order>> orders) {
    this.calls = calls;
    this.driver = driver;
    this.loop = loop;
    this.orders = orders;
  }

  void split(SplitRegionsRequest request, StreamObserver<SplitRegionsResponse> out) {
    if (!admits(
        request.getHeader(), out, no -> SplitRegionsResponse.newBuilder().setHeader(no).build())) {
      return;
    }
    if (isTooMuch(request.getSplitKeysCount(), out)) {
      return;
    }
    var wish = new SplitWish(driver, keys(request.getSplitKeysList()));
    pursue(
        wish,
        request.getRetryLimit(),
        out,
        () ->
            answer(
                out,
                SplitRegionsResponse.newBuilder()
                    .setHeader(calls.ok())
                    .setFinishedPercentage(wish.percentage())
                    .addAllRegionsId(wish.regions())
                    .build()));
  }

  /// Scatters only the Regions that start at the split keys once the split has finished.
  void splitAndScatter(
      SplitAndScatterRegionsRequest request, StreamObserver<SplitAndScatterRegionsResponse> out) {
    if (!admits(
        request.getHeader(),
        out,
        no -> SplitAndScatterRegionsResponse.newBuilder().setHeader(no).build())) {
      return;
    }
    if (isTooMuch(request.getSplitKeysCount(), out)) {
      return;
    }
    long retries = request.getRetryLimit();
    var split = new SplitWish(driver, keys(request.getSplitKeysList()));
    pursue(
        split,
        retries,
        out,
        () -> {
          var scatter = new ScatterWish(driver, split.regions(), request.getGroup());
          pursue(
              scatter,
              Math.min(retries, SCATTER_RETRIES_MAX),
              out,
              () ->
                  answer(
                      out,
                      SplitAndScatterRegionsResponse.newBuilder()
                          .setHeader(calls.ok())
                          .setSplitFinishedPercentage(split.percentage())
                          .setScatterFinishedPercentage(scatter.percentage())
                          .addAllRegionsId(split.regions())
                          .build()));
        });
  }

  void scatter(ScatterRegionRequest request, StreamObserver<ScatterRegionResponse> out) {
    if (!admits(
        request.getHeader(), out, no -> ScatterRegionResponse.newBuilder().setHeader(no).build())) {
      return;
    }
    if (isTooMuch(request.getRegionsIdCount(), out)) {
      return;
    }
    if (request.getRegionsIdList().isEmpty()) {
      loop.execute(() -> scatterOne(request, out));
      return;
    }
    var wish = new ScatterWish(driver, request.getRegionsIdList(), request.getGroup());
    pursue(
        wish,
        Math.min(request.getRetryLimit(), SCATTER_RETRIES_MAX),
        out,
        () ->
            answer(
                out,
                ScatterRegionResponse.newBuilder()
                    .setHeader(scattered(request.getRegionsIdList()))
                    .setFinishedPercentage(wish.percentage())
                    .addAllFailedRegionsId(wish.failed())
                    .build()));
  }

  /// A client that scatters a single Region checks only the header, and retries on an error.
  private ResponseHeader scattered(List<Long> ids) {
    return ids.size() == 1 && driver.region(ids.getFirst()) == null
        ? calls.refusal(ErrorType.REGION_NOT_FOUND, "region " + ids.getFirst() + " not found")
        : calls.ok();
  }

  /// The request form of older clients: one Region, no retries.
  private void scatterOne(ScatterRegionRequest request, StreamObserver<ScatterRegionResponse> out) {
    var answer = ScatterRegionResponse.newBuilder();
    try {
      switch (driver.scatter(request.getRegionId(), request.getGroup())) {
        case WishOutcome.Taken(var order) -> {
          if (order != null) {
            orders.accept(List.of(order));
          }
          answer.setHeader(calls.ok()).setFinishedPercentage(100);
        }
        case WishOutcome.UnknownRegion(var id) ->
            answer.setHeader(
                calls.refusal(ErrorType.REGION_NOT_FOUND, "region " + id + " not found"));
        case WishOutcome.Refused(var reason) -> {
          out.onError(Status.UNKNOWN.withDescription(reason).asRuntimeException());
          return;
        }
      }
    } catch (CairnException e) {
      out.onError(calls.failed(e));
      return;
    }
    answer(out, answer.build());
  }

  /// Fails the pending RPCs. Call after the loop has stopped.
  void close() {
    waiting.forEach(
        out -> out.onError(Status.UNAVAILABLE.withDescription("not leader").asRuntimeException()));
  }

  private void pursue(Wish wish, long retries, StreamObserver<?> out, Runnable ended) {
    waiting.add(out);
    Pursuit.begin(
        loop,
        orders,
        wish,
        // Unsigned on the wire.
        retries < 0 ? Long.MAX_VALUE : retries,
        new Pursuit.Client() {
          @Override
          public boolean isGone() {
            boolean gone = RegionWishes.isGone(out);
            if (gone) {
              waiting.remove(out);
            }
            return gone;
          }

          @Override
          public void ended() {
            waiting.remove(out);
            ended.run();
          }

          @Override
          public void failed(CairnException cause) {
            waiting.remove(out);
            out.onError(calls.failed(cause));
          }
        });
  }

  private <R> boolean admits(
      RequestHeader request, StreamObserver<R> out, Function<ResponseHeader, R> refusal) {
    if (!calls.admits(request, out)) {
      return false;
    }
    var header = calls.okOnceBootstrapped();
    if (header.hasError()) {
      answer(out, refusal.apply(header));
      return false;
    }
    return true;
  }

  private static boolean isTooMuch(int count, StreamObserver<?> out) {
    if (count <= AT_ONCE_MAX) {
      return false;
    }
    out.onError(
        Status.INVALID_ARGUMENT
            .withDescription(
                "at most " + AT_ONCE_MAX + " keys or Regions are allowed per request, not " + count)
            .asRuntimeException());
    return true;
  }

  private static List<Key> keys(List<ByteString> keys) {
    return keys.stream().map(MetapbCodec::key).toList();
  }

  private static boolean isGone(StreamObserver<?> out) {
    return ((ServerCallStreamObserver<?>) out).isCancelled();
  }

  private static <R> void answer(StreamObserver<R> out, R answer) {
    if (!isGone(out)) {
      out.onNext(answer);
      out.onCompleted();
    }
  }
}
