package dev.cairn.client.routing;

import com.google.protobuf.MessageLite;
import dev.cairn.client.error.RejectedException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kvproto.kvrpcpb.Context;

/// Limits the bytes that batch gets and scans may fetch. A caller can then ask for many values at
/// once without knowing their sizes. Thread-safe.
public final class ResponseBudget {
  private static final ResponseBudget UNLIMITED = new ResponseBudget(0, 0, new AtomicLong());
  private static final ThreadLocal<ResponseBudget> CURRENT =
      ThreadLocal.withInitial(() -> UNLIMITED);

  private static final int SHARE_BYTES_MIN = 128 << 10;

  private final int bytesMax;
  private final int responseBytesMax;
  private final AtomicLong bytes;

  /// A limit of 0 means none.
  private ResponseBudget(int bytesMax, int responseBytesMax, AtomicLong bytes) {
    this.bytesMax = bytesMax;
    this.responseBytesMax = responseBytesMax;
    this.bytes = bytes;
  }

  /// Runs blocking reads on this thread. They throw [RejectedException] beyond `bytesMax`.
  public static <T> T within(int bytesMax, Supplier<T> reads) {
    CURRENT.set(new ResponseBudget(bytesMax, bytesMax, new AtomicLong()));
    try {
      return reads.get();
    } finally {
      CURRENT.remove();
    }
  }

  /// The budget of the reads that this thread starts.
  public static ResponseBudget current() {
    return CURRENT.get();
  }

  /// The budget for one of the parallel requests of a batch.
  public ResponseBudget share(int keys, int allKeys) {
    return bytesMax == 0
        ? this
        : perResponse((int) Math.max(SHARE_BYTES_MIN, (long) bytesMax * keys / allKeys));
  }

  /// The same budget with a further limit for each response, unless that is 0.
  public ResponseBudget perResponse(int limit) {
    boolean isLower = limit > 0 && (responseBytesMax == 0 || limit < responseBytesMax);
    return isLower ? new ResponseBudget(bytesMax, limit, bytes) : this;
  }

  /// Makes the store refuse a response that is too large.
  public Context.Builder addTo(Context.Builder context) {
    return context.setCairnResponseBytesMax(responseBytesMax);
  }

  /// Counts a response, and throws [RejectedException] if that exceeds the budget.
  public void charge(MessageLite response) {
    if (bytesMax > 0 && bytes.addAndGet(response.getSerializedSize()) > bytesMax) {
      throw new RejectedException("the result has more than " + bytesMax + " bytes", null);
    }
  }
}
