package dev.cairn.server.feature.importer;

import dev.cairn.base.bytes.Key;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.import_sstpb.DuplicateDetectRequest;
import kvproto.import_sstpb.DuplicateDetectResponse;
import org.jspecify.annotations.Nullable;

/// Sends the pages of one `DuplicateDetect` call. The next page is read only when the client is
/// ready for it, and never after the call is cancelled. Thread-safe.
final class DuplicateDetectStream {
  private final DuplicateScan scan;
  private final DuplicateDetectRequest request;
  private final ServerCallStreamObserver<DuplicateDetectResponse> call;

  /// Where the next page starts, while it waits for the client.
  private final AtomicReference<@Nullable Key> waiting = new AtomicReference<>();

  private volatile boolean cancelled;

  DuplicateDetectStream(
      DuplicateScan scan,
      DuplicateDetectRequest request,
      StreamObserver<DuplicateDetectResponse> call) {
    this.scan = scan;
    this.request = request;
    this.call = (ServerCallStreamObserver<DuplicateDetectResponse>) call;
  }

  /// Must be called before the service method returns.
  void start() {
    call.setOnCancelHandler(() -> cancelled = true);
    call.setOnReadyHandler(this::continueIfReady);
    scan.readPage(request, null, this::onPage);
  }

  private void onPage(DuplicateScan.Page page) {
    if (page.response().getSerializedSize() > 0) {
      call.onNext(page.response());
    }
    if (page.next() == null) {
      call.onCompleted();
    } else {
      waiting.set(page.next());
      continueIfReady();
    }
  }

  private void continueIfReady() {
    if (!cancelled && call.isReady()) {
      var from = waiting.getAndSet(null);
      if (from != null) {
        scan.readPage(request, from, this::onPage);
      }
    }
  }
}
