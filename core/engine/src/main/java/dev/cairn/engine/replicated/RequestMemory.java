package dev.cairn.engine.replicated;

/// Counts the memory that one request uses besides its own message, and stops the request with
/// [RequestRefusedException] when it may not have more.
///
/// A request gets its data through [#meter]. All that it reads counts as part of its response until
/// it calls [#stream], so code that does nothing about memory is bounded. See
/// docs/internals/backpressure.md.
///
/// One thread at a time may use it.
public abstract class RequestMemory {
  /// Copies of a write's bytes in memory while it is in flight: among the request, the log entry,
  /// the log batch and the messages to followers.
  public static final int WRITE_COPIES = 3;

  /// Up to this much needs no reservation, so that small requests share no counter.
  public static final long UNRESERVED_BYTES_MAX = 32 << 10;

  /// The objects around a key or value that was read.
  private static final long LOAD_OVERHEAD_BYTES = 64;

  /// For work that is not a client's request, and has batches of its own.
  private static final long BACKGROUND_LOAD_BYTES_MAX = 64 << 20;

  private static final int MOVES_PER_CHECK = 256;

  private final long requestBytes;
  private final long responseBytesMax;
  private long region;
  private Runnable checkStop = () -> {};
  private int moves;
  private boolean isStreaming;
  private long loaded;
  private long largestLoad;
  private long results;
  private long working;
  private long written;

  /// @param requestBytes the size of the request, which is paid for with its copies if it writes
  protected RequestMemory(long requestBytes, long responseBytesMax) {
    this.requestBytes = requestBytes;
    this.responseBytesMax = responseBytesMax;
  }

  /// The memory of the request that `context` belongs to. Without one it takes from no quota.
  public static RequestMemory of(RegionContext context) {
    var memory = context.stages() == null ? null : context.stages().memory();
    return memory != null
        ? memory
        : new RequestMemory(0, BACKGROUND_LOAD_BYTES_MAX) {
          @Override
          protected void reserve(long bytes, long responseBytes) {}
        };
  }

  /// Makes sure that the request may use `bytes` in all, of which `responseBytes` will be sent.
  ///
  /// @throws RequestRefusedException if it may not
  protected abstract void reserve(long bytes, long responseBytes);

  /// Gives back what the last run has reserved, before a long wait. Its data must be unreachable.
  public void endRun() {}

  /// The probable size of a large value, if memory is short and the size is known; otherwise 0.
  protected int expectedBytes(byte[] key) {
    return 0;
  }

  /// Reports the size of a value that needs a reservation.
  protected void onLargeValue(byte[] key, int bytes) {}

  /// Starts a run on `view`, and returns it with reads that are counted. The data of earlier runs
  /// must be unreachable.
  public final RegionView meter(RegionView view) {
    return meter(view, () -> {});
  }

  /// The same for a run that `check` may stop by throwing. Cursors call it as they move.
  public final RegionView meter(RegionView view, Runnable check) {
    region = view.region().id();
    checkStop = check;
    isStreaming = false;
    loaded = 0;
    largestLoad = 0;
    results = 0;
    working = 0;
    written = 0;
    return new MeteredView(view, this);
  }

  /// Declares that the request keeps only what it passes to [#addResult] or [#addWorking]. Of its
  /// further reads, only the largest counts.
  public final void stream() {
    isStreaming = true;
  }

  /// Ends the effect of [#stream].
  public final void keepReads() {
    isStreaming = false;
  }

  /// Counts a part of the response, which may have `bytesMax` in all.
  public final void addResult(long bytes, long bytesMax) {
    results += bytes;
    if (results > bytesMax) {
      throw new RequestRefusedException(new RegionError.ResponseTooLarge(region, bytesMax));
    }
    addWorking(2 * LOAD_OVERHEAD_BYTES);
  }

  /// Counts memory that is neither sent nor written.
  public final void addWorking(long bytes) {
    working += bytes;
    update();
  }

  /// Counts a part of a log entry, which may have `bytesMax` in all. A negative size takes one
  /// back.
  public final void addWrite(long bytes, long bytesMax) {
    written += bytes;
    if (written > bytesMax) {
      throw new RequestRefusedException(new RegionError.EntryTooLarge(region, written, bytesMax));
    }
    update();
  }

  /// The bytes that were read and are kept.
  public final long loadedBytes() {
    return loaded;
  }

  /// Declares that all is unreachable that was read since [#loadedBytes] returned `mark`.
  public final void dropLoadsSince(long mark) {
    loaded = mark;
  }

  /// Spares the load of a value that the request would have to drop at once.
  final void beforeGet(byte[] key) {
    int expected = expectedBytes(key);
    if (expected > 0) {
      update(expected);
    }
  }

  final void afterGet(byte[] key, int bytes) {
    if (bytes > UNRESERVED_BYTES_MAX) {
      onLargeValue(key, bytes);
    }
    onLoad(bytes);
  }

  /// Counts a key or value that the engine has returned.
  final void onLoad(long bytes) {
    if (!isStreaming) {
      boolean isOnlyValue = loaded <= UNRESERVED_BYTES_MAX;
      loaded += bytes;
      if (loaded > responseBytesMax && !isOnlyValue) {
        throw new RequestRefusedException(
            new RegionError.ResponseTooLarge(region, responseBytesMax));
      }
      addWorking(LOAD_OVERHEAD_BYTES);
    } else if (bytes > largestLoad) {
      largestLoad = bytes;
      update();
    }
  }

  final void onMoves(int count) {
    moves += count;
    if (moves >= MOVES_PER_CHECK) {
      moves = 0;
      checkStop.run();
    }
  }

  protected final long region() {
    return region;
  }

  private void update() {
    update(0);
  }

  private void update(long expectedBytes) {
    long response = loaded + results + expectedBytes;
    long expansion = Math.max(0, written - requestBytes) * WRITE_COPIES;
    long bytes = response + largestLoad + working + expansion;
    if (bytes > UNRESERVED_BYTES_MAX) {
      reserve(bytes, response);
    }
  }
}
