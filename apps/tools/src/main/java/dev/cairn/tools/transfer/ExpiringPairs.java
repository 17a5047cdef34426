package dev.cairn.tools.transfer;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.raw.RawExpiry;
import dev.cairn.client.internal.transport.Futures;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Adds their expiry times to the pairs of a raw scan. A scan returns none, so each takes another
/// request. Not thread-safe.
public final class ExpiringPairs extends AbstractIterator<ExportLine.Pair> {
  private static final int READS_MAX = 1_024;
  private static final int READ_BYTES_MAX = 4 << 20;

  private final CairnClient client;
  private final Iterator<KeyValue> scan;
  private final LongSupplier nowSeconds;
  private final Runnable onGone;
  private final ArrayDeque<Read> reads = new ArrayDeque<>();
  private long waitingBytes;

  /// A pair that waits for its expiry time, which is empty if the key no longer exists.
  private record Read(KeyValue data, int size, CompletableFuture<Optional<Long>> expiresAt) {}

  /// @param nowSeconds the cluster's Unix time; its first call may block
  /// @param onGone runs for each pair that is left out, because it has expired since the scan
  public ExpiringPairs(
      CairnClient client, Iterable<KeyValue> scan, LongSupplier nowSeconds, Runnable onGone) {
    // Later calls run on an event loop.
    var _ = nowSeconds.getAsLong();
    this.client = client;
    this.scan = scan.iterator();
    this.nowSeconds = nowSeconds;
    this.onGone = onGone;
  }

  /// The pairs of a scan that has no TTLs.
  public static Iterator<ExportLine.Pair> never(Iterable<KeyValue> scan) {
    return Iterators.transform(
        scan.iterator(), data -> new ExportLine.Pair(data, ExportLine.Pair.NEVER));
  }

  /// Whether the stores of an API V1 cluster have TTL enabled. Asking for a TTL is no way to find
  /// out, because a TiKV without TTL panics. Stores with TTL reject transactional reads and name
  /// their API version in the error. The read is in `range`, which the caller's role allows.
  public static boolean isV1WithTtl(CairnClient client, Range range) {
    try {
      var _ = client.txn().snapshot().get(Arrays.copyOf(range.start(), range.start().length + 1));
      return false;
    } catch (RejectedException e) {
      if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("v1ttl")) {
        return true;
      }
      throw e;
    }
  }

  @Override
  protected ExportLine.@Nullable Pair computeNext() {
    while (true) {
      while (reads.size() < READS_MAX && waitingBytes <= READ_BYTES_MAX && scan.hasNext()) {
        startRead(scan.next());
      }
      var read = reads.poll();
      if (read == null) {
        return endOfData();
      }
      waitingBytes -= read.size();
      var expiresAt = Futures.await(read.expiresAt());
      if (expiresAt.isPresent()) {
        return new ExportLine.Pair(read.data(), expiresAt.get());
      }
      onGone.run();
    }
  }

  private void startRead(KeyValue data) {
    var key = data.key();
    var expiresAt =
        client
            .raw()
            .async()
            .expiry(key)
            .thenApply(found -> found.map(expiry -> expiresAt(expiry, nowSeconds.getAsLong())));
    reads.add(new Read(data, key.length + data.value().length, expiresAt));
    waitingBytes += reads.getLast().size();
  }

  /// Some applications use a huge TTL to mean "never", and an import would refuse that time. A
  /// negative TTL is an unsigned one of 2^63 seconds or more.
  static long expiresAt(RawExpiry expiry, long now) {
    long seconds = expiry.unixSeconds() == 0 ? expiry.ttl().toSeconds() : expiry.unixSeconds();
    long base = expiry.unixSeconds() == 0 ? now : 0;
    return seconds <= 0 || seconds > ExportFormat.EXPIRES_AT_MAX - base
        ? ExportLine.Pair.NEVER
        : base + seconds;
  }
}
