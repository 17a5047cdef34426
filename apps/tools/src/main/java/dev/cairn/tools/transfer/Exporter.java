package dev.cairn.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.Range;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.transport.Futures;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Writes one export. The end line is written only after every pair.
public final class Exporter {
  private static final int TTL_READS_MAX = 1_024;
  private static final int TTL_READ_BYTES_MAX = 4 << 20;

  private final CairnClient client;
  private final OutputStream out;
  private final TransferProgress progress;

  /// A pair that waits for its expiry time, which is empty if the key no longer exists.
  private record TtlRead(KeyValue data, int size, CompletableFuture<Optional<Long>> expiresAt) {}

  /// Writes to `out`, which the caller closes.
  public Exporter(CairnClient client, OutputStream out, TransferProgress progress) {
    this.client = client;
    this.out = new BufferedOutputStream(out, 64 << 10);
    this.progress = progress;
  }

  /// Whether the stores of an API V1 cluster have TTL enabled. Asking for a TTL is no way to find
  /// out, because a TiKV without TTL panics. Stores with TTL reject transactional reads and name
  /// their API version in the error.
  public boolean isV1WithTtl() {
    try {
      var _ = client.txn().snapshot().get(new byte[] {0});
      return false;
    } catch (RejectedException e) {
      if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("v1ttl")) {
        return true;
      }
      throw e;
    }
  }

  /// Exports the transactional keys in `range`.
  public void exportSnapshot(KvSnapshot snapshot, Range range) throws IOException {
    write(new ExportLine.Header(DataMode.TXN, snapshot.timestamp()));
    for (var data : snapshot.scan(range)) {
      writePair(data, ExportLine.Pair.NEVER);
    }
    end();
  }

  /// Exports the raw keys in `range`. A scan returns no TTLs, so each takes another request.
  ///
  /// @param nowSeconds the cluster's Unix time, asked only `withTtl`; its first call may block
  public void exportRaw(Range range, boolean withTtl, LongSupplier nowSeconds) throws IOException {
    if (withTtl) {
      // Later calls run on an event loop.
      var _ = nowSeconds.getAsLong();
    }
    write(new ExportLine.Header(DataMode.RAW, 0));
    var reads = new ArrayDeque<TtlRead>();
    long waitingBytes = 0;
    for (var data : client.raw().scan(range)) {
      if (!withTtl) {
        writePair(data, ExportLine.Pair.NEVER);
        continue;
      }
      var key = data.key();
      var expiresAt =
          client
              .raw()
              .async()
              .ttl(key)
              .thenApply(ttl -> ttl.map(left -> expiresAt(left, nowSeconds.getAsLong())));
      reads.add(new TtlRead(data, key.length + data.value().length, expiresAt));
      waitingBytes += reads.getLast().size();
      while (reads.size() >= TTL_READS_MAX || waitingBytes > TTL_READ_BYTES_MAX) {
        waitingBytes -= reads.getFirst().size();
        complete(reads.removeFirst());
      }
    }
    for (var read : reads) {
      complete(read);
    }
    end();
  }

  /// Some applications use a huge TTL to mean "never", and an import would refuse that time. A
  /// negative TTL is an unsigned one of 2^63 seconds or more.
  static long expiresAt(Duration ttl, long now) {
    long seconds = ttl.toSeconds();
    return seconds <= 0 || seconds > ExportFormat.EXPIRES_AT_MAX - now
        ? ExportLine.Pair.NEVER
        : now + seconds;
  }

  private void complete(TtlRead read) throws IOException {
    var expiresAt = Futures.await(read.expiresAt());
    if (expiresAt.isPresent()) {
      writePair(read.data(), expiresAt.get());
    } else {
      progress.addExpired(1);
    }
  }

  private void writePair(KeyValue data, long expiresAt) throws IOException {
    var pair = new ExportLine.Pair(data, expiresAt);
    write(pair);
    progress.add(pair);
  }

  private void end() throws IOException {
    write(new ExportLine.End(progress.pairs()));
    out.flush();
  }

  private void write(ExportLine line) throws IOException {
    out.write(ExportFormat.format(line).getBytes(UTF_8));
    out.write('\n');
  }
}
