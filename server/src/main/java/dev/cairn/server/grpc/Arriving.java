package dev.cairn.server.grpc;

import dev.cairn.server.admission.Admission;
import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// The memory reserved for one request while it arrives. Its size is not known in advance, so the
/// reservation starts at the recent mean for its method and grows once more bytes than that have
/// arrived.
///
/// Runs on the connection's thread; [#end] may run on any.
final class Arriving extends ServerStreamTracer {
  /// The key under which the call's interceptor finds the reservation.
  static final Context.Key<Arriving> KEY = Context.key("arriving");

  /// The mean moves a quarter of the way toward a larger request and a sixteenth toward a smaller
  /// one.
  private static final int UP = 4;

  private static final int DOWN = 16;

  private final Admission admission;
  private final AtomicLong held = new AtomicLong();
  private AtomicLong mean = new AtomicLong();
  private Runnable refuse = () -> {};
  private boolean counts;
  private boolean refused;
  private long come;

  /// Reserves nothing until [#begin].
  Arriving(Admission admission) {
    this.admission = admission;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, this);
  }

  /// Reserves the expected size and returns whether it fits. `refuse` is called if the request
  /// later outgrows the quota.
  boolean begin(AtomicLong methodsMean, Runnable refuse) {
    mean = methodsMean;
    long expected = mean.get();
    if (!admission.tryTake(expected)) {
      return false;
    }
    held.set(expected);
    counts = true;
    this.refuse = refuse;
    return true;
  }

  @Override
  public void inboundWireSize(long bytes) {
    if (!counts) {
      return;
    }
    come += bytes;
    long has = held.get();
    if (come > has) {
      if (admission.tryTakeMore(has, come)) {
        held.addAndGet(come);
      } else {
        refused = true;
        learn(come);
        end();
        refuse.run();
      }
    }
  }

  /// Whether the request was rejected. Its bytes may keep arriving for a moment.
  boolean isRefused() {
    return refused;
  }

  /// Records the size of the complete request and releases the reservation.
  void arrived(long bytes) {
    learn(bytes);
    end();
  }

  /// Releases the reservation.
  void end() {
    counts = false;
    long has = held.getAndSet(0);
    if (has > 0) {
      admission.give(has);
    }
  }

  @Override
  public void streamClosed(Status status) {
    end();
  }

  private void learn(long size) {
    mean.updateAndGet(before -> before + (size - before) / (size > before ? UP : DOWN));
  }
}
