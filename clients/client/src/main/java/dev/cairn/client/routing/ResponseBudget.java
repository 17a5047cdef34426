package dev.cairn.client.routing;

import com.google.protobuf.MessageLite;
import dev.cairn.client.error.RejectedException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kvproto.kvrpcpb.Context;

/// Limits the bytes of each response to a batch get and, for [BatchGetParts], of all together.
/// Thread-safe.
public final class ResponseBudget {
  private static final ResponseBudget PER_RESPONSE = new ResponseBudget(0);
  private static final ThreadLocal<ResponseBudget> CURRENT =
      ThreadLocal.withInitial(() -> PER_RESPONSE);

  private static final int SHARE_BYTES_MIN = 128 << 10;

  private final int bytesMax;
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean isExceeded;

  /// @param bytesMax for all responses; 0 for none
  ResponseBudget(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// The budget of the batch gets that this thread starts.
  public static ResponseBudget current() {
    return CURRENT.get();
  }

  /// Runs blocking batch gets on this thread. They throw [RejectedException] if it is exceeded.
  <T> T run(Supplier<T> reads) {
    CURRENT.set(this);
    try {
      return reads.get();
    } finally {
      CURRENT.remove();
    }
  }

  long bytes() {
    return bytes.get();
  }

  boolean isExceeded() {
    return isExceeded;
  }

  /// Makes the store refuse a response that is too large. The parallel requests of a batch share
  /// the budget.
  public Context.Builder addTo(Context.Builder context, int keys, int allKeys) {
    return context.setCairnResponseBytesMax(
        bytesMax == 0
            ? PageLimit.responseBytesMax(keys)
            : (int) Math.max(SHARE_BYTES_MIN, (long) bytesMax * keys / allKeys));
  }

  /// Called after such a refusal. Throws [RejectedException] unless the request may be split.
  public void onTooLarge() {
    if (bytesMax > 0) {
      throw exceeded();
    }
  }

  /// Counts a response, and throws [RejectedException] if that exceeds the budget.
  public void charge(MessageLite response) {
    if (!equals(PER_RESPONSE)
        && bytes.addAndGet(response.getSerializedSize()) > bytesMax
        && bytesMax > 0) {
      throw exceeded();
    }
  }

  private RejectedException exceeded() {
    isExceeded = true;
    return new RejectedException("the result has more than " + bytesMax + " bytes", null);
  }
}
