package dev.cairn.server.grpc;

import dev.cairn.base.env.Loop;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.flow.WaiterManager;
import dev.cairn.net.channel.ChannelPool;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import kvproto.deadlock.DeadlockGrpc;
import kvproto.deadlock.DeadlockRequest;
import kvproto.deadlock.DeadlockRequestType;
import kvproto.deadlock.DeadlockResponse;
import org.jspecify.annotations.Nullable;

/// Reports this store's lock waits to the cluster's [DeadlockDetector], and fails the waiters that
/// close a cycle across stores.
///
/// | case | action |
/// |---|---|
/// | this store is the detector | updates the graph directly |
/// | another store is | sends the waits over one stream |
/// | the stream breaks or the detector moves | asks PD for the detector and resends all waits |
///
/// Runs on its loop, except [#onWaitStart] and [#onWaitEnd].
public final class DeadlockLookout implements WaiterManager.DeadlockListener {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final DeadlockDetector detector;
  private final Whereabouts whereabouts;
  private final ChannelPool channels;
  private final Loop loop;
  private @Nullable TxnScheduler transactions;
  private @Nullable Line line;
  private boolean isLooking;

  /// Finds the detector's store.
  public interface Whereabouts {
    /// Calls `found`, on any thread, with the address, or with empty if it is not known now.
    void find(Consumer<Optional<String>> found);
  }

  public DeadlockLookout(
      DeadlockDetector detector, Whereabouts whereabouts, ChannelPool channels, Loop loop) {
    this.detector = detector;
    this.whereabouts = whereabouts;
    this.channels = channels;
    this.loop = loop;
  }

  /// Sets the scheduler whose waits are reported. Call once, before any wait.
  public void attach(TxnScheduler those) {
    loop.execute(() -> transactions = those);
  }

  @Override
  public void onWaitStart(WaiterManager.Edge edge) {
    loop.execute(() -> tell(DeadlockRequestType.Detect, edge));
  }

  @Override
  public void onWaitEnd(WaiterManager.Edge edge) {
    loop.execute(() -> tell(DeadlockRequestType.CleanUpWaitFor, edge));
  }

  private void tell(DeadlockRequestType type, WaiterManager.Edge edge) {
    var here = detector.graph();
    if (here != null) {
      if (type == DeadlockRequestType.Detect) {
        refuse(here.add(edge));
      } else {
        here.remove(edge);
      }
    } else if (line != null) {
      line.tell(type, edge);
    } else {
      look();
    }
  }

  private void refuse(List<WaiterManager.Edge> circle) {
    if (transactions != null && !circle.isEmpty()) {
      transactions.reject(circle);
    }
  }

  /// The waits to report. A transaction that holds no lock yet cannot be part of a cycle.
  private List<WaiterManager.Edge> waiting() {
    return transactions == null
        ? List.of()
        : transactions.lockWaits().stream().filter(edge -> !edge.isFirstLock()).toList();
  }

  /// Locates the detector, retrying as long as there are waits.
  private void look() {
    if (!isLooking && line == null && !waiting().isEmpty()) {
      isLooking = true;
      whereabouts.find(address -> loop.execute(() -> found(address)));
    }
  }

  private void found(Optional<String> address) {
    isLooking = false;
    if (detector.graph() != null) {
      waiting().forEach(edge -> tell(DeadlockRequestType.Detect, edge));
    } else if (address.isEmpty()) {
      lookLater();
    } else {
      channels.retryNow(address.get());
      var opened = new Line();
      var _ = DeadlockGrpc.newStub(channels.channel(address.get())).detect(opened);
      line = opened;
      waiting().forEach(edge -> opened.tell(DeadlockRequestType.Detect, edge));
    }
  }

  private void lookLater() {
    loop.schedule(PAUSE, this::look);
  }

  /// The stream to the detector on another store.
  private final class Line implements ClientResponseObserver<DeadlockRequest, DeadlockResponse> {
    private @Nullable ClientCallStreamObserver<DeadlockRequest> requests;

    @Override
    public void beforeStart(ClientCallStreamObserver<DeadlockRequest> stream) {
      requests = stream;
    }

    void tell(DeadlockRequestType type, WaiterManager.Edge edge) {
      if (requests != null) {
        requests.onNext(
            DeadlockRequest.newBuilder()
                .setTp(type)
                .setEntry(TxnProtoConverter.convertWait(edge))
                .build());
      }
    }

    @Override
    public void onNext(DeadlockResponse response) {
      var circle = new ArrayList<WaiterManager.Edge>();
      circle.add(TxnProtoConverter.convertWait(response.getEntry()));
      response
          .getWaitChainList()
          .forEach(entry -> circle.add(TxnProtoConverter.convertWait(entry)));
      loop.execute(() -> refuse(circle));
    }

    @Override
    public void onError(Throwable thrown) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      loop.execute(() -> {
        if (line == this) {
          line = null;
          lookLater();
        }
      });
    }
  }
}
