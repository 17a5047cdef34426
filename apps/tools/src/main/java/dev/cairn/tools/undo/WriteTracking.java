package dev.cairn.tools.undo;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import kvproto.cairnpb.FindWrittenRequest;
import kvproto.cairnpb.RawUndoGrpc;
import kvproto.cairnpb.TrackedRange;
import kvproto.metapb.Store;

/// Makes all stores track which raw keys of a range are written. The trackers outlive the command,
/// so they also cover the time until an interrupted undo is continued. Blocking.
///
/// @param id the same for all runs of one undo
/// @param stored the range's stored keys
public record WriteTracking(ClusterConnection cluster, long id, KeyRange stored) {
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /// The keys that some store has seen written.
  ///
  /// @param isComplete whether no other of the requested keys was written
  record Written(Set<ByteString> keys, boolean isComplete) {}

  /// A store that is down is left out. So is one that lags, which would take earlier writes for
  /// later ones. Either reports a gap if it later leads a Region of the range.
  public void start() {
    var stores = addresses();
    var catchUps = await(call(stores, RawUndoGrpc.getCatchUpMethod(), range()));
    var current = new ArrayList<String>();
    for (int i = 0; i < stores.size(); i++) {
      var call = catchUps.get(i);
      if (call.state() == Future.State.SUCCESS && call.resultNow().getIsCurrent()) {
        current.add(stores.get(i));
      } else if (call.state() == Future.State.FAILED
          && Status.fromThrowable(call.exceptionNow()).getCode() == Status.Code.UNIMPLEMENTED) {
        throw new CairnException(
            ErrorCode.REQUEST_FAILED,
            "a store of the previous release cannot tell which raw keys are written during an"
                + " undo; upgrade all stores first",
            call.exceptionNow());
      }
    }
    var _ = await(call(current, RawUndoGrpc.getStartTrackingMethod(), range()));
  }

  /// Lets the stores forget the keys before `start`, without waiting for them.
  void narrow(ByteString start) {
    var rest = range().toBuilder().setStartKey(start).build();
    var _ = callAll(RawUndoGrpc.getNarrowTrackingMethod(), rest);
  }

  /// A store that misses this call removes its tracker after a day.
  public void stop() {
    var _ = await(callAll(RawUndoGrpc.getStopTrackingMethod(), range()));
  }

  /// Each write was applied by some store, and by every replica that has no gap.
  Written find(List<ByteString> keys) {
    var request = FindWrittenRequest.newBuilder().setTracker(id).addAllKeys(keys).build();
    var written = new HashSet<ByteString>();
    boolean hasOneAll = false;
    boolean hasEachLocal = true;
    for (var call : await(callAll(RawUndoGrpc.getFindWrittenMethod(), request))) {
      if (call.state() == Future.State.SUCCESS) {
        written.addAll(call.resultNow().getWrittenList());
        hasOneAll |= call.resultNow().getHasAllWrites();
        hasEachLocal &= call.resultNow().getHasLocalWrites();
      } else {
        hasEachLocal = false;
      }
    }
    return new Written(written, hasOneAll || hasEachLocal);
  }

  TrackedRange range() {
    return TrackedRange.newBuilder()
        .setTracker(id)
        .setStartKey(ByteString.copyFrom(stored.start().bytes()))
        .setEndKey(ByteString.copyFrom(stored.end().bytes()))
        .build();
  }

  private <Q, R> List<ListenableFuture<R>> callAll(MethodDescriptor<Q, R> method, Q request) {
    return call(addresses(), method, request);
  }

  private <Q, R> List<ListenableFuture<R>> call(
      List<String> addresses, MethodDescriptor<Q, R> method, Q request) {
    return addresses.stream().map(store -> cluster.call(store, method, request, WAIT_MAX)).toList();
  }

  private List<String> addresses() {
    return PdClient.await(cluster.pd().stores(false)).stream().map(Store::getAddress).toList();
  }

  private static <R> List<ListenableFuture<R>> await(List<ListenableFuture<R>> calls) {
    var _ = Futures.getUnchecked(Futures.successfulAsList(calls));
    return calls;
  }
}
