package dev.cairn.server.admission;

import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.engine.replicated.RequestRefusedException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The memory that one request has reserved in [MemoryAdmission]. It only grows until the request
/// ends, or waits for its turn or a lock. One thread at a time may use it.
public final class MemoryPermit extends RequestMemory implements AutoCloseable {
  /// It grows by this much more than it needs, so that adding a pair is cheap.
  private static final long CHUNK_BYTES = 64 << 10;

  private static final long BACKOFF_MILLIS = 100;
  private static final RegionError BUSY =
      new RegionError.ServerBusy("requests have reached their memory limit", BACKOFF_MILLIS);

  private final MemoryAdmission admission;
  private final RequestSize request;
  private Reservation held = Reservation.NONE;
  private @Nullable Reservation wanted;
  private boolean hasTurn;
  private boolean isClosed;

  /// An amount of memory.
  ///
  /// @param responseBytes the part of `bytes` that is to be sent
  record Reservation(long bytes, long responseBytes) {
    static final Reservation NONE = new Reservation(0, 0);

    Reservation max(Reservation other) {
      return new Reservation(
          Math.max(bytes, other.bytes), Math.max(responseBytes, other.responseBytes));
    }
  }

  MemoryPermit(MemoryAdmission admission, RequestSize request) {
    super(request.messageBytes(), admission.responseBytesMax());
    this.admission = admission;
    this.request = request;
  }

  /// Reserves the memory of the request itself. Returns why the request cannot run now, or null.
  public @Nullable RegionError start(long region) {
    long bytes = request.runningBytes();
    if (bytes <= held.bytes()) {
      return null;
    }
    if (request.itemBytes() > admission.requestBytesMax()) {
      return new RegionError.RequestTooLarge(region, admission.requestBytesMax());
    }
    var needed = new Reservation(bytes, 0);
    if (tryGrow(needed)) {
      return null;
    }
    if (bytes <= UNRESERVED_BYTES_MAX) {
      return admission.requests().busyError();
    }
    wanted = needed;
    return BUSY;
  }

  @Override
  protected void reserve(long used, long responseBytes) {
    long bytes = request.runningBytes() + used;
    if (isClosed || (bytes <= held.bytes() && responseBytes <= held.responseBytes())) {
      return;
    }
    long bytesMax = admission.requestBytesMax();
    if (bytes > bytesMax) {
      throw new RequestRefusedException(new RegionError.RequestTooLarge(region(), bytesMax));
    }
    var needed =
        new Reservation(
            Math.min(bytes + CHUNK_BYTES, bytesMax),
            responseBytes > UNRESERVED_BYTES_MAX
                ? responseBytes + CHUNK_BYTES
                : UNRESERVED_BYTES_MAX);
    if (!tryGrow(held.max(needed))) {
      // A run that fails despite its turn asks for twice as much, so that it has few turns.
      long doubled = hasTurn ? Math.min(bytes + used, bytesMax / 2) : 0;
      wanted = held.max(needed).max(new Reservation(doubled, hasTurn ? 2 * responseBytes : 0));
      throw new RequestRefusedException(BUSY);
    }
  }

  @Override
  public void endRun() {
    var before = held;
    held = new Reservation(Math.min(before.bytes(), request.runningBytes()), 0);
    admission.release(new Reservation(before.bytes() - held.bytes(), before.responseBytes()));
  }

  /// With its turn, a request has reserved the size already.
  @Override
  protected int expectedBytes(byte[] key) {
    return admission.waiting() == 0 || hasTurn ? 0 : admission.valueSizes().get(key);
  }

  @Override
  protected void onLargeValue(byte[] key, int bytes) {
    admission.valueSizes().put(key, bytes);
  }

  private boolean tryGrow(Reservation needed) {
    if (!admission.tryGrow(held, needed, hasTurn)) {
      return false;
    }
    held = needed;
    return true;
  }

  /// Whether the last run was stopped because other requests have the memory that it needs.
  public boolean needsTurn() {
    return wanted != null;
  }

  /// Releases the memory of the last run, and waits until that which it lacked is reserved too.
  /// `onEnd` gets null if the request may run again, and else its error. It must not block.
  public void awaitTurn(Duration timeout, Consumer<@Nullable RegionError> onEnd) {
    var needed = wanted == null ? held : wanted;
    var released = held;
    wanted = null;
    held = Reservation.NONE;
    admission.release(released);
    admission.enqueue(
        new MemoryAdmission.Demand(request.waitingBytes(), needed, hasTurn),
        timeout,
        isGranted -> {
          hasTurn = isGranted;
          held = isGranted ? needed : Reservation.NONE;
          onEnd.accept(isGranted ? null : admission.busyError(needed));
        });
  }

  @Override
  public void close() {
    var released = held;
    isClosed = true;
    held = Reservation.NONE;
    admission.release(released);
  }
}
