package dev.cairn.pd.api.admission;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Limits the memory of the responses that are being serialized, or that their clients have not
/// read yet. Thread-safe.
///
/// | a call's unread bytes | counted | all calls together |
/// |---|---|---|
/// | up to 16 KiB | no | |
/// | up to 1 MiB | yes | 5/16 of the heap |
/// | more | yes | 1/4 of the heap |
///
/// So large responses keep out neither timestamps nor Region lookups.
public final class ResponseQuota {
  /// A response up to this size is not counted.
  public static final int UNCOUNTED_BYTES_MAX = 16 << 10;

  private static final int SMALL_BYTES_MAX = 1 << 20;
  private static final long RESPONSE_BYTES_MAX = 1 << 30;

  /// How long an unread response may keep others out. Its client may have stopped.
  private static final Duration UNREAD_MAX = Duration.ofMinutes(1);

  private static final AttributeKey<Reservation> RESERVATION =
      AttributeKey.valueOf(ResponseQuota.class, "reservation");

  private final long bytesMax;
  private long heldBytes;
  private long refusals;

  public ResponseQuota(long heapBytes) {
    this.bytesMax = Math.min(heapBytes / 4, RESPONSE_BYTES_MAX);
  }

  /// Gives a call its empty reservation.
  public Reservation attachTo(ServiceRequestContext context) {
    var reservation = new Reservation(context);
    context.setAttr(RESERVATION, reservation);
    return reservation;
  }

  /// The reservation that [#attachTo] has given to a call.
  public static Reservation of(ServiceRequestContext context) {
    return Objects.requireNonNull(context.attr(RESERVATION), "the call has no response quota");
  }

  /// The part of the quota that one call holds, until [#release] or its end.
  public final class Reservation {
    private final ServiceRequestContext context;
    private long bytes;
    private boolean awaitsEnd;
    private boolean hasEnded;
    private @Nullable Future<?> timer;

    private Reservation(ServiceRequestContext context) {
      this.context = context;
    }

    /// Holds at least `total` bytes, or throws [ResponseRefusedException].
    public void growTo(long total) {
      if (total <= UNCOUNTED_BYTES_MAX) {
        return;
      }
      synchronized (ResponseQuota.this) {
        if (hasEnded || total <= bytes) {
          return;
        }
        check(total);
        heldBytes += total - bytes;
        if (bytes == 0) {
          startTimer();
        }
        bytes = total;
        if (!awaitsEnd) {
          awaitsEnd = true;
          var _ = context.log().whenComplete().thenRun(this::end);
        }
      }
    }

    private void check(long total) {
      if (total > bytesMax) {
        throw ResponseRefusedException.tooLarge(bytesMax);
      }
      long limit = total <= SMALL_BYTES_MAX ? bytesMax + bytesMax / 4 : bytesMax;
      if (heldBytes - bytes + total > limit) {
        refusals++;
        throw ResponseRefusedException.busy(bytesMax);
      }
    }

    private void startTimer() {
      long refusalsBefore = refusals;
      timer =
          context
              .eventLoop()
              .withoutContext()
              .schedule(
                  () -> onTimeout(refusalsBefore), UNREAD_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Only closing the connection frees a response that is already in its write queue.
    private void onTimeout(long refusalsBefore) {
      synchronized (ResponseQuota.this) {
        if (bytes == 0) {
          return;
        }
        if (refusals == refusalsBefore) {
          startTimer();
          return;
        }
      }
      var connection = context.log().partial().channel();
      if (connection != null) {
        var _ = connection.close();
      }
    }

    /// The client has read everything so far.
    public void release() {
      synchronized (ResponseQuota.this) {
        heldBytes -= bytes;
        bytes = 0;
        if (timer != null) {
          timer.cancel(false);
          timer = null;
        }
      }
    }

    private void end() {
      synchronized (ResponseQuota.this) {
        hasEnded = true;
        release();
      }
    }
  }
}
