package dev.cairn.server.grpc;

import dev.cairn.base.env.Loop;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.rpc.channel.ChannelPool;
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
public final class DeadlockDetectorClient implements WaiterManager.DeadlockListener {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final DeadlockDetector detector;
  private final DetectorLocator locator;
  private final ChannelPool channels;
  private final Loop loop;
  private @Nullable TxnScheduler transactions;
  private @Nullable DetectorStream detectorStream;
  private boolean locating;

  /// Finds the detector's store.
  public interface DetectorLocator {
    /// Calls `found`, on any thread, with the address, or with empty if it is not known now.
    void find(Consumer<Optional<String>> found);
  }

  public DeadlockDetectorClient(
      DeadlockDetector detector, DetectorLocator locator, ChannelPool channels, Loop loop) {
    this.detector = detector;
    this.locator = locator;
    this.channels = channels;
    this.loop = loop;
  }

  /// Sets the scheduler whose waits are reported. Call once, before any wait.
  public void attach(TxnScheduler scheduler) {
    loop.execute(() -> transactions = scheduler);
  }

  @Override
  public void onWaitStart(WaiterManager.Edge edge) {
    loop.execute(() -> report(DeadlockRequestType.Detect, edge));
  }

  @Override
  public void onWaitEnd(WaiterManager.Edge edge) {
    loop.execute(() -> report(DeadlockRequestType.CleanUpWaitFor, edge));
  }

  private void report(DeadlockRequestType type, WaiterManager.Edge edge) {
    var localGraph = detector.graph();
    if (localGraph != null) {
      if (type == DeadlockRequestType.Detect) {
        failDeadlocked(localGraph.add(edge));
      } else {
        localGraph.remove(edge);
      }
    } else if (detectorStream != null) {
      detectorStream.report(type, edge);
    } else {
      locateDetector();
    }
  }

  private void failDeadlocked(List<WaiterManager.Edge> cycle) {
    if (transactions != null && !cycle.isEmpty()) {
      transactions.reject(cycle);
    }
  }

  /// The waits to report. A transaction that holds no lock yet cannot be part of a cycle.
  private List<WaiterManager.Edge> reportableWaits() {
    return transactions == null
        ? List.of()
        : transactions.lockWaits().stream().filter(edge -> !edge.isFirstLock()).toList();
  }

  /// Locates the detector, retrying as long as there are waits.
  private void locateDetector() {
    if (!locating && detectorStream == null && !reportableWaits().isEmpty()) {
      locating = true;
      locator.find(address -> loop.execute(() -> onLocated(address)));
    }
  }

  private void onLocated(Optional<String> address) {
    locating = false;
    if (detector.graph() != null) {
      reportableWaits().forEach(edge -> report(DeadlockRequestType.Detect, edge));
    } else if (address.isEmpty()) {
      locateLater();
    } else {
      channels.retryNow(address.get());
      var opened = new DetectorStream();
      var _ = DeadlockGrpc.newStub(channels.channel(address.get())).detect(opened);
      detectorStream = opened;
      reportableWaits().forEach(edge -> opened.report(DeadlockRequestType.Detect, edge));
    }
  }

  private void locateLater() {
    loop.schedule(RETRY_DELAY, this::locateDetector);
  }

  /// The stream to the detector on another store.
  private final class DetectorStream
      implements ClientResponseObserver<DeadlockRequest, DeadlockResponse> {
    private @Nullable ClientCallStreamObserver<DeadlockRequest> requests;

    @Override
    public void beforeStart(ClientCallStreamObserver<DeadlockRequest> stream) {
      requests = stream;
    }

    void report(DeadlockRequestType type, WaiterManager.Edge edge) {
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
      var cycle = new ArrayList<WaiterManager.Edge>();
      cycle.add(TxnProtoConverter.convertWait(response.getEntry()));
      response.getWaitChainList().forEach(entry -> cycle.add(TxnProtoConverter.convertWait(entry)));
      loop.execute(() -> failDeadlocked(cycle));
    }

    @Override
    public void onError(Throwable thrown) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      loop.execute(() -> {
        if (detectorStream == this) {
          detectorStream = null;
          locateLater();
        }
      });
    }
  }
}
