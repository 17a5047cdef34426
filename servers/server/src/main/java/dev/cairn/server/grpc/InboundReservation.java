package dev.cairn.server.grpc;

import dev.cairn.server.admission.MemoryQuota;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// The memory reserved for one request while it arrives. Its size is not known in advance, so the
/// reservation starts at the recent mean for its method and grows once more bytes than that have
/// arrived.
///
/// Runs on the connection's thread; [#release] may run on any.
final class InboundReservation extends ServerStreamTracer {
  /// The key under which the call's interceptor finds the reservation.
  static final Context.Key<InboundReservation> KEY = Context.key("arriving");

  /// The mean moves a quarter of the way toward a larger request and a sixteenth toward a smaller
  /// one.
  private static final int GROW_DIVISOR = 4;

  private static final int SHRINK_DIVISOR = 16;

  private final MemoryQuota quota;
  private final AtomicLong held = new AtomicLong();
  private AtomicLong mean = new AtomicLong();
  private Runnable onRejected = () -> {};
  private boolean active;
  private boolean refused;
  private long receivedBytes;

  /// Reserves nothing until [#tryReserve].
  InboundReservation(MemoryQuota quota) {
    this.quota = quota;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  /// Reserves the expected size and returns whether it fits. `onRejected` is called if the request
  /// later outgrows the quota.
  boolean tryReserve(AtomicLong methodMean, Runnable onRejected) {
    mean = methodMean;
    long expected = mean.get();
    if (!quota.tryAcquire(expected)) {
      return false;
    }
    held.set(expected);
    active = true;
    this.onRejected = onRejected;
    return true;
  }

  @Override
  public void inboundWireSize(long bytes) {
    if (!active) {
      return;
    }
    receivedBytes += bytes;
    long reserved = held.get();
    if (receivedBytes > reserved) {
      if (quota.tryAcquireMore(reserved, receivedBytes)) {
        held.addAndGet(receivedBytes);
      } else {
        refused = true;
        updateMean(receivedBytes);
        release();
        onRejected.run();
      }
    }
  }

  /// Whether the request was rejected. Its bytes may keep arriving for a moment.
  boolean isRefused() {
    return refused;
  }

  /// Records the size of the complete request and releases the reservation.
  void onReceived(long bytes) {
    updateMean(bytes);
    release();
  }

  /// Releases the reservation.
  void release() {
    active = false;
    long reserved = held.getAndSet(0);
    if (reserved > 0) {
      quota.release(reserved);
    }
  }

  @Override
  public void streamClosed(Status status) {
    release();
  }

  private void updateMean(long size) {
    mean.updateAndGet(
        before -> before + (size - before) / (size > before ? GROW_DIVISOR : SHRINK_DIVISOR));
  }
}
