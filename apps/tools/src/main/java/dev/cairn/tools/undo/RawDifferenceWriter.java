package dev.cairn.tools.undo;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Printable;
import dev.cairn.client.CairnClient;
import dev.cairn.client.ConditionalWrite;
import dev.cairn.client.error.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Writes each raw key on the condition that it still has its value from the start. Raw keys have
/// no versions, so a later write that has left that same value cannot be seen.
///
/// @param nowSeconds the cluster's Unix time, asked only for pairs that expire
/// @param warnings gets a line for each key that is refused
public record RawDifferenceWriter(
    CairnClient client, LongSupplier nowSeconds, Consumer<String> warnings)
    implements DifferenceWriter {
  private static final int CALLS_AT_ONCE = 256;

  /// A request has both values, and so can exceed the stores' limits although each value fits.
  private static final long LARGE_BYTES = 1 << 20;

  @Override
  public List<Outcome> write(List<Difference> batch) {
    try (var threads = Executors.newFixedThreadPool(CALLS_AT_ONCE, Thread.ofVirtual().factory())) {
      var calls = batch.stream().map(one -> threads.submit(() -> write(one))).toList();
      try {
        return calls.stream().map(Futures::getUnchecked).toList();
      } catch (UncheckedExecutionException e) {
        calls.forEach(call -> call.cancel(false));
        Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
        throw e;
      }
    }
  }

  private Outcome write(Difference difference) {
    var wanted = difference.wanted();
    try {
      return wanted == null ? delete(difference) : put(difference, wanted);
    } catch (RejectedException e) {
      if (difference.bytes() < LARGE_BYTES) {
        throw e;
      }
      var key = Printable.of(difference.key().toByteArray());
      warnings.accept("warning: cannot undo the large key " + key + ": " + e.getMessage());
      return Outcome.REFUSED;
    }
  }

  private Outcome put(Difference difference, Pair wanted) {
    var start = difference.startValue();
    byte[] key = wanted.key().toByteArray();
    byte[] expected = start == null ? null : start.toByteArray();
    byte[] value = wanted.value().toByteArray();
    var result =
        wanted.expiry() == Pair.NEVER
            ? client.raw().compareAndSwap(key, expected, value)
            : client.raw().compareAndSwap(key, expected, value, remainingTtl(wanted));
    return result.swapped()
        ? Outcome.WRITTEN
        : Outcome.ofLaterWrite(
            difference, result.previous().map(ByteString::copyFrom).orElse(null));
  }

  /// At least a second, since the pair may have expired after it was read.
  private Duration remainingTtl(Pair pair) {
    long expiry = pair.expiry() < 0 ? Long.MAX_VALUE : pair.expiry();
    return Duration.ofSeconds(Math.max(1, expiry - nowSeconds.getAsLong()));
  }

  private Outcome delete(Difference difference) {
    byte[] key = difference.key().toByteArray();
    byte[] expected = Objects.requireNonNull(difference.startValue()).toByteArray();
    return client.functions().putIf(ConditionalWrite.create().ifEquals(key, expected).delete(key))
        ? Outcome.WRITTEN
        : Outcome.ofLaterWrite(
            difference, client.raw().get(key).map(ByteString::copyFrom).orElse(null));
  }
}
