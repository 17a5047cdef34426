package dev.cairn.server.admission;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.server.admission.MemoryPermit.Reservation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gives requests their memory, and makes the large ones take turns when it is short.
///
/// A request that collects a response also needs room for it among the responses that clients have
/// not read. Such requests wait in a queue of their own, so that slow clients do not hold up
/// writes. Thread-safe.
public final class MemoryAdmission {
  /// A request up to this size need not wait behind others, and may use the last part of a quota.
  private static final long SMALL_BYTES_MAX = 1 << 20;

  /// Large requests leave one of this many parts of each quota to small ones.
  private static final int REQUEST_QUOTA_PARTS = 8;

  private static final int RESPONSE_QUOTA_PARTS = 32;

  /// Reads get turns for one of this many parts of the response quota at a time. More of them would
  /// take the room into which the first ones have to grow.
  private static final int TURN_PARTS = 4;

  /// Waiting requests get one of this many parts of the request quota.
  private static final int WAITING_PARTS = 4;

  /// Fewer than the commands at which a BatchCommands stream is no longer read.
  private static final int WAITING_MAX = 4_096;

  private final MemoryQuota requests;
  private final MemoryQuota responses;
  private final long responseBytesMax;
  private final BiConsumer<Duration, Runnable> timers;

  /// The size of the responses that running requests may yet send.
  private final AtomicLong expectedResponseBytes = new AtomicLong();

  private final LargeValueSizes valueSizes = new LargeValueSizes();
  private final Line readers = new Line();
  private final Line others = new Line();
  private long waitingBytes;

  /// What a waiting request holds, and what it waits for.
  ///
  /// @param hadTurn whether it has waited before, and so goes first
  record Demand(long waitingBytes, Reservation needed, boolean hadTurn) {}

  private static final class Line {
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

    /// Read without the lock.
    private volatile int length;
  }

  private static final class Waiter {
    private final Demand demand;

    /// Null once it has left its line, so that its timer does not keep the request.
    private @Nullable Consumer<Boolean> onEnd;

    Waiter(Demand demand, Consumer<Boolean> onEnd) {
      this.demand = demand;
      this.onEnd = onEnd;
    }
  }

  /// @param responses limits the responses that clients have not read
  /// @param responseBytesMax the size of the largest response
  /// @param timers runs a task after a delay
  public MemoryAdmission(
      MemoryQuota requests,
      MemoryQuota responses,
      long responseBytesMax,
      BiConsumer<Duration, Runnable> timers) {
    this.requests = requests;
    this.responses = responses;
    this.responseBytesMax = responseBytesMax;
    this.timers = timers;
    requests.onRelease(this::grantTurns);
    responses.onRelease(this::grantTurns);
  }

  public MemoryQuota requests() {
    return requests;
  }

  public MemoryQuota responses() {
    return responses;
  }

  /// Returns a permit that holds nothing yet. Close it once the response is passed on.
  public MemoryPermit newPermit(RequestSize size) {
    return new MemoryPermit(this, size);
  }

  /// The number of requests that wait for their turn.
  public int waiting() {
    return readers.length + others.length;
  }

  /// Counts a request that has not got `needed`, and returns its ServerIsBusy error.
  RegionError busyError(Reservation needed) {
    boolean fitsRequests = requests.inFlightBytes() + needed.bytes() <= requestBytesMax();
    return (fitsRequests && expectedBytes(needed) > 0 ? responses : requests).busyError();
  }

  LargeValueSizes valueSizes() {
    return valueSizes;
  }

  long responseBytesMax() {
    return responseBytesMax;
  }

  /// The most that one request may use.
  long requestBytesMax() {
    return requests.bytesMax() - requests.bytesMax() / REQUEST_QUOTA_PARTS;
  }

  boolean tryGrow(Reservation held, Reservation needed, boolean hasTurn) {
    boolean mustQueue = isLarge(needed) && !hasTurn && lineOf(needed).length > 0;
    return !mustQueue && tryAcquire(held, needed);
  }

  private static boolean isLarge(Reservation reservation) {
    return reservation.bytes() > SMALL_BYTES_MAX;
  }

  private Line lineOf(Reservation needed) {
    return needed.responseBytes() > RequestMemory.UNRESERVED_BYTES_MAX ? readers : others;
  }

  private boolean tryAcquire(Reservation held, Reservation needed) {
    long moreResponse = expectedBytes(needed) - expectedBytes(held);
    if (moreResponse > 0) {
      long total = expectedResponseBytes.addAndGet(moreResponse) + responses.inFlightBytes();
      long spare = isLarge(needed) ? responses.bytesMax() / RESPONSE_QUOTA_PARTS : 0;
      if (total > responses.bytesMax() - spare && total != expectedBytes(needed)) {
        expectedResponseBytes.addAndGet(-moreResponse);
        return false;
      }
    }
    long limit = isLarge(needed) ? requestBytesMax() : requests.bytesMax();
    boolean isAcquired =
        requests.tryAcquireMore(held.bytes(), needed.bytes() - held.bytes(), limit);
    if (!isAcquired && moreResponse > 0) {
      expectedResponseBytes.addAndGet(-moreResponse);
    }
    return isAcquired;
  }

  private long expectedBytes(Reservation reservation) {
    long bytes = reservation.responseBytes();
    return bytes > RequestMemory.UNRESERVED_BYTES_MAX ? Math.min(bytes, responseBytesMax) : 0;
  }

  void release(Reservation held) {
    if (expectedBytes(held) > 0) {
      expectedResponseBytes.addAndGet(-expectedBytes(held));
    }
    if (held.bytes() > 0) {
      requests.release(held.bytes());
    }
  }

  /// `onEnd` gets true once the demand is reserved, and false if it cannot wait that long.
  void enqueue(Demand demand, Duration timeout, Consumer<Boolean> onEnd) {
    var waiter = new Waiter(demand, onEnd);
    if (!timeout.isPositive() || !tryJoin(waiter)) {
      onEnd.accept(false);
      return;
    }
    timers.accept(timeout, () -> expire(waiter));
    grantTurns();
  }

  private synchronized boolean tryJoin(Waiter waiter) {
    long bytes = waiter.demand.waitingBytes();
    if (waiting() >= WAITING_MAX
        || waitingBytes + bytes > requests.bytesMax() / WAITING_PARTS
        || !requests.tryAcquire(bytes)) {
      return false;
    }
    waitingBytes += bytes;
    var line = lineOf(waiter.demand.needed());
    if (waiter.demand.hadTurn()) {
      line.waiters.addFirst(waiter);
    } else {
      line.waiters.addLast(waiter);
    }
    line.length = line.waiters.size();
    return true;
  }

  private void expire(Waiter waiter) {
    var onEnd = leave(waiter);
    if (onEnd != null) {
      refuse(waiter, onEnd);
    }
  }

  private void refuse(Waiter waiter, Consumer<Boolean> onEnd) {
    requests.release(waiter.demand.waitingBytes());
    onEnd.accept(false);
  }

  /// Returns null if the waiter has left already.
  private synchronized @Nullable Consumer<Boolean> leave(Waiter waiter) {
    var onEnd = waiter.onEnd;
    if (onEnd != null) {
      var line = lineOf(waiter.demand.needed());
      line.waiters.remove(waiter);
      line.length = line.waiters.size();
      waitingBytes -= waiter.demand.waitingBytes();
      waiter.onEnd = null;
    }
    return onEnd;
  }

  private void grantTurns() {
    if (waiting() > 0) {
      for (var line : List.of(others, readers)) {
        for (var end = takeFirst(line); end != null; end = takeFirst(line)) {
          end.run();
        }
      }
    }
  }

  /// Returns what ends the wait of the first request, or null if that goes on. One that cannot fit
  /// beside the other waiting requests is refused, because they all wait for it.
  private synchronized @Nullable Runnable takeFirst(Line line) {
    var first = line.waiters.peekFirst();
    if (first == null) {
      return null;
    }
    var held = new Reservation(first.demand.waitingBytes(), 0);
    var needed = first.demand.needed();
    long running = expectedResponseBytes.get();
    if (running > 0
        && expectedBytes(needed) > 0
        && running + expectedBytes(needed) > responses.bytesMax() / TURN_PARTS) {
      return null;
    }
    boolean isGranted = tryAcquire(held, needed);
    if (!isGranted && waitingBytes - held.bytes() + needed.bytes() <= requestBytesMax()) {
      return null;
    }
    var onEnd = Invariant.present(leave(first), "callback of a waiting request");
    return isGranted ? () -> onEnd.accept(true) : () -> refuse(first, onEnd);
  }
}
